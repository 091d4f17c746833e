//! Frames on a stream: the length of the body, its CRC-32, and the body.

use std::io::{self, Read, Write};

use crate::limits::FRAME_BYTES_MAX;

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
pub(super) fn write(mut stream: impl Write, parts: &[&[u8]]) -> Result<(), FrameError> {
    let bytes: usize = parts.iter().map(|part| part.len()).sum();
    if bytes > FRAME_BYTES_MAX {
        return Err(FrameError::TooLarge { bytes, bytes_max: FRAME_BYTES_MAX });
    }
    let mut hasher = crc32fast::Hasher::new();
    parts.iter().for_each(|part| hasher.update(part));
    // One write, so that a small frame is one packet.
    let mut frame = Vec::with_capacity(8 + bytes);
    frame.extend_from_slice(&(bytes as u32).to_le_bytes());
    frame.extend_from_slice(&hasher.finalize().to_le_bytes());
    parts.iter().for_each(|part| frame.extend_from_slice(part));
    Ok(stream.write_all(&frame)?)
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
