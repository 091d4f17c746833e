//! Frames on a stream: the length of the body, its CRC-32, and the body.

use std::io::{self, BufWriter, Read, Write};

use crate::limits::FRAME_BYTES_MAX;

const HEADER_BYTES: usize = 8;
/// A frame up to this size is one write, and so one packet. A larger part is sent without a copy.
const BUFFER_BYTES_MAX: usize = 128 << 10;

#[derive(Debug, thiserror::Error)]
pub(super) enum FrameError {
    /// The connection has closed or timed out, which is normal.
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("a frame has {bytes} bytes, and the limit is {bytes_max}")]
    TooLarge { bytes: usize, bytes_max: usize },
    #[error("a frame has a wrong checksum")]
    Checksum,
}

/// Writes one frame, whose body is these parts.
pub(super) fn write(stream: impl Write, parts: &[&[u8]]) -> Result<(), FrameError> {
    let bytes: usize = parts.iter().map(|part| part.len()).sum();
    if bytes > FRAME_BYTES_MAX {
        return Err(FrameError::TooLarge { bytes, bytes_max: FRAME_BYTES_MAX });
    }
    let mut hasher = crc32fast::Hasher::new();
    parts.iter().for_each(|part| hasher.update(part));
    let mut frame = BufWriter::with_capacity(BUFFER_BYTES_MAX.min(HEADER_BYTES + bytes), stream);
    let header = [bytes as u32, hasher.finalize()].map(u32::to_le_bytes);
    let mut all_parts = [header.as_flattened()].into_iter().chain(parts.iter().copied());
    let written = all_parts.try_for_each(|part| frame.write_all(part)).and_then(|()| frame.flush());
    // Dropping the writer would write again, and so wait for a second timeout.
    let _ = frame.into_parts();
    Ok(written?)
}

/// Reads the body of one frame. It allocates only for bytes that have arrived.
pub(super) fn read(mut stream: impl Read, bytes_max: usize) -> Result<Vec<u8>, FrameError> {
    let mut number = || {
        let mut bytes = [0; 4];
        stream.read_exact(&mut bytes).map(|()| u32::from_le_bytes(bytes))
    };
    let bytes = number()? as usize;
    let checksum = number()?;
    if bytes > bytes_max {
        return Err(FrameError::TooLarge { bytes, bytes_max });
    }
    let mut body = Vec::new();
    if stream.take(bytes as u64).read_to_end(&mut body)? < bytes {
        return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
    }
    if crc32fast::hash(&body) != checksum {
        return Err(FrameError::Checksum);
    }
    Ok(body)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Notes the address and the length of each write.
    struct Writes(Vec<(*const u8, usize)>);

    impl Write for Writes {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.push((bytes.as_ptr(), bytes.len()));
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn a_small_frame_is_one_write_and_a_large_part_is_not_copied() {
        let writes_of = |part: &[u8]| {
            let mut writes = Writes(Vec::new());
            write(&mut writes, &[b"name", part]).expect("a frame");
            writes.0
        };
        assert_eq!(writes_of(&[7; 1000]).len(), 1);
        let snapshot = vec![7; 1 << 20];
        assert_eq!(writes_of(&snapshot)[1..], [(snapshot.as_ptr(), snapshot.len())]);
    }
}
