using System.Text.Json.Serialization.Metadata;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>A kind of request to the control plane. Its input and output must be types of <see cref="ControlJson"/>.</summary>
public sealed class ControlRequest<TInput, TOutput>(string name)
{
    public string Name => name;

    internal JsonTypeInfo<TInput> Input => field ??= (JsonTypeInfo<TInput>)ControlJson.Default.GetTypeInfo(typeof(TInput))!;

    internal JsonTypeInfo<TOutput> Output => field ??= (JsonTypeInfo<TOutput>)ControlJson.Default.GetTypeInfo(typeof(TOutput))!;
}
