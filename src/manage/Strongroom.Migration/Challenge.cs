namespace Strongroom.Migration;

/// <summary>The data with which a moved key is verified.</summary>
internal static class Challenge
{
    /// <summary>Returns three AES blocks. The fixed beginning keeps their signature from meaning anything to an application.</summary>
    public static byte[] Create() => [.. "strongroom migrate checks a key:"u8, .. RandomNumberGenerator.GetBytes(16)];
}
