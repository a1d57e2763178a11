namespace Strongroom.Hsm.KmsKeys;

/// <summary>Stores the keys of token epochs. They are outside the cluster's store, so that no copy of a destroyed key remains there.</summary>
public interface ITokenKeyFile
{
    /// <summary>Returns the last written data, or null if there is none. The caller must dispose it.</summary>
    SecretBuffer? Read();

    /// <summary>Replaces all data. It is durable when this method returns.</summary>
    void Write(ReadOnlySpan<byte> keys);
}
