using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment;

/// <summary>Records the commands of <c>strongroom-hsm</c> instead of running them.</summary>
internal sealed class RecordedHsmCommands : IHsmCommands
{
    public SecretSource Source => SecretSource.None;

    public bool Succeeds { get; set; } = true;

    public List<(string Line, bool TakesPassphrase)> Calls { get; } = [];

    public Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        Calls.Add((string.Join(' ', arguments), takesPassphrase));
        return Task.FromResult(Succeeds);
    }
}
