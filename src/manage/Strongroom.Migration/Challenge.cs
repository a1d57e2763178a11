namespace Strongroom.Migration;

/// <summary>The data with which a moved key is verified.</summary>
internal static class Challenge
{
    /// <summary>Returns 48 bytes. The fixed prefix ensures that no application accepts a signature of them.</summary>
    public static byte[] Create() => [.. "strongroom migrate checks a key:"u8, .. RandomNumberGenerator.GetBytes(16)];
}
