using DotNet.Testcontainers.Configurations;
using DotNet.Testcontainers.Containers;

namespace Strongroom.Testing;

/// <summary>A container that runs <c>strongroom dev</c>. <see cref="StrongroomBuilder"/> creates it.</summary>
public sealed class StrongroomContainer(IContainerConfiguration configuration) : DockerContainer(configuration)
{
    /// <summary>Available after the container has started.</summary>
    public StrongroomServer Server => new(new UriBuilder(Uri.UriSchemeHttp, Hostname, GetMappedPublicPort(StrongroomBuilder.Port)).Uri);

    /// <summary>Returns the service URL for AWS's clients, as LocalStack's module does.</summary>
    public string GetConnectionString() => Server.Endpoint.AbsoluteUri;
}
