//! The bytes of the library's types. Only this adapter writes them, so an error here is its bug.

use protobuf::Message;

pub(crate) fn encode(value: &impl Message) -> Vec<u8> {
    value.write_to_bytes().expect("the library's types can be encoded")
}

pub(crate) fn decode<T: Message>(bytes: &[u8]) -> T {
    T::parse_from_bytes(bytes).expect("the adapter can read its own bytes")
}
