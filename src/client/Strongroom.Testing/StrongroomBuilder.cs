using Docker.DotNet.Models;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;

namespace Strongroom.Testing;

/// <summary>The Testcontainers module. Set other options of <c>strongroom dev</c> by their variables, such as STRONGROOM_DEV_REGION.</summary>
public sealed class StrongroomBuilder : ContainerBuilder<StrongroomBuilder, StrongroomContainer, IContainerConfiguration>
{
    /// <summary>The port inside the container.</summary>
    public const ushort Port = 4566;

    private const string SeedPath = "/init/seed.yaml";

    /// <param name="image">The image that <c>./package --container</c> has built.</param>
    public StrongroomBuilder(string image)
        : this(new ContainerConfiguration()) => DockerResourceConfiguration = Init().WithImage(image).DockerResourceConfiguration;

    private StrongroomBuilder(IContainerConfiguration configuration)
        : base(configuration) => DockerResourceConfiguration = configuration;

    protected override IContainerConfiguration DockerResourceConfiguration { get; }

    /// <summary>Creates the keys and users of a seed file at each start and reset.</summary>
    public StrongroomBuilder WithSeed(string file) => WithResourceMapping(File.ReadAllBytes(file), FilePath.Of(SeedPath));

    public override StrongroomContainer Build()
    {
        Validate();
        return new StrongroomContainer(DockerResourceConfiguration);
    }

    protected override StrongroomBuilder Init() =>
        base.Init()
            .WithCommand("dev")
            .WithPortBinding(Port, assignRandomHostPort: true)
            .WithWaitStrategy(Wait.ForUnixContainer().UntilHttpRequestIsSucceeded(request => request.ForPort(Port).ForPath("/_strongroom/health")));

    protected override StrongroomBuilder Clone(IResourceConfiguration<CreateContainerParameters> resourceConfiguration) =>
        Merge(DockerResourceConfiguration, new ContainerConfiguration(resourceConfiguration));

    protected override StrongroomBuilder Clone(IContainerConfiguration resourceConfiguration) => Merge(DockerResourceConfiguration, resourceConfiguration);

    protected override StrongroomBuilder Merge(IContainerConfiguration oldValue, IContainerConfiguration newValue) =>
        new(new ContainerConfiguration(oldValue, newValue));
}
