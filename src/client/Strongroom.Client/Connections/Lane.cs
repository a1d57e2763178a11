namespace Strongroom.Client.Connections;

/// <summary>Which calls a connection is for. See <see cref="HsmClientOptions.AsymmetricKmsConnections"/>.</summary>
internal enum Lane
{
    General,
    AsymmetricKms,
}
