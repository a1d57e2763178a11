namespace Strongroom.AdminCli.Tests.Stories;

/// <summary>The deployment that the stories share. The first story waits until site.txt has set it up.</summary>
public sealed class SharedSite : IAsyncDisposable
{
    private readonly StoryShell _shell = new(new Dictionary<string, string>());
    private Task? _setup;

    public async Task RunAsync(string story)
    {
        await (_setup ??= SetUpAsync());
        await using var shell = new StoryShell(_shell.Variables);
        await shell.RunAsync(story);
    }

    public ValueTask DisposeAsync() => _shell.DisposeAsync();

    private Task SetUpAsync()
    {
        new Procedures.TestAdmins(Path.Combine(_shell.Folder, "safe")).CreateKeys();
        return _shell.RunAsync("Stories/site.txt");
    }
}
