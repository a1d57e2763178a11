namespace Strongroom.Crypto;

/// <summary>Says whether the <see cref="SecretArena"/> must be locked into memory.</summary>
public static class MemoryLock
{
    /// <summary>Only for processes whose keys are not secret. Set it before the arena's first use.</summary>
    public static bool IsOptional { get; set; }
}
