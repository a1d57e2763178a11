namespace Strongroom.Deployment.Hsms;

/// <summary>Where <c>strongroom-hsm</c> reads a passphrase or shares.</summary>
public enum SecretSource
{
    /// <summary>Nobody can supply a secret.</summary>
    None,
    Terminal,
    Pipe,
    File,
}
