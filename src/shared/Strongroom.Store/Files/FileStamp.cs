namespace Strongroom.Store.Files;

/// <summary>Identifies a file. Two paths with the same identity are the same file.</summary>
internal readonly record struct FileIdentity(uint DeviceMajor, uint DeviceMinor, ulong Inode);

/// <summary>Identity, size in bytes and time of the last write of a file.</summary>
internal readonly record struct FileStamp(FileIdentity Identity, long Size, long ModifiedSeconds, uint ModifiedNanoseconds);
