"""Compresses what a standby downloads, for ``static/src/tab/zstd.ts``. Runs inside Pyodide."""

from __future__ import annotations

from compression.zstd import CompressionParameter, compress


def pack(data: bytes, level: int) -> bytes:
    """One Zstandard frame, with its size and a checksum."""
    options: dict[int, int] = {
        CompressionParameter.compression_level: level,
        CompressionParameter.window_log: 24,  # msgspec's binary is in the memory and in a file
        CompressionParameter.checksum_flag: 1,
    }
    return compress(data, options=options)
