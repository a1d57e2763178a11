namespace Strongroom.Deployment.Servers.XksServing;

/// <summary>The settings of the XKS proxy as an admin gives them. <see cref="XksSetup"/> checks them.</summary>
/// <param name="Cluster">Null: the deployment's only cluster.</param>
/// <param name="Listen">An IP address and a port.</param>
/// <param name="ClientAuthority">The PEM file of the CA for client certificates. Null keeps the setting, and an empty text removes it.</param>
/// <param name="ClientName">The name that client certificates must have. Null keeps the setting, and an empty text removes it.</param>
public sealed record XksProxyOptions(string? Cluster, string Listen, string Certificate, string Key, string User, string? ClientAuthority, string? ClientName);
