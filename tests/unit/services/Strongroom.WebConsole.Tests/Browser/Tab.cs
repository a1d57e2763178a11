using System.Collections.Concurrent;
using System.Text;
using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>Uses the console as a person does: by the texts of links, buttons and labels.</summary>
public sealed class Tab : IAsyncDisposable
{
    /// <summary>In milliseconds. Only a step that hangs takes this long.</summary>
    public static readonly int MaxWait = 180_000;

    private static readonly string Axe = new BundledAxeScriptProvider().GetScript();

    private readonly ConcurrentQueue<string> _faults = new();

    public Tab(IPage page)
    {
        Page = page;
        page.PageError += (_, error) => _faults.Enqueue(error);
        page.Dialog += (_, dialog) => _ = dialog.AcceptAsync();
        page.Console += (_, message) =>
        {
            if (message.Text.Contains("Content Security Policy", StringComparison.Ordinal))
            {
                _faults.Enqueue(message.Text);
            }
        };
    }

    public IPage Page { get; }

    public Task<IResponse?> GoAsync(string address) => Page.GotoAsync(address);

    /// <summary>Follows a link, and waits until the new page has loaded.</summary>
    public Task FollowAsync(string link) => LoadAsync(() => Page.GetByRole(AriaRole.Link, new() { Name = link, Exact = true }).First.ClickAsync());

    /// <summary>Presses a button of the open dialog, or else of the page.</summary>
    /// <param name="button">The button's text.</param>
    /// <param name="within">A text of the row or card that has the button.</param>
    public async Task PressAsync(string button, string? within = null)
    {
        await Page.WaitForLoadStateAsync(); // buttons work only after the page's script has run
        await (await ScopeAsync(within)).GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).First.ClickAsync();
    }

    /// <summary>Presses a button, and waits until the next page has loaded. Fails with the refusal if the form shows one.</summary>
    public Task SubmitAsync(string button, string? within = null) => LoadAsync(() => PressAsync(button, within));

    /// <summary>Opens a dialog, fills in its fields and submits it.</summary>
    public async Task DoAsync(string button, string? within = null, params (string Label, string Value)[] fields)
    {
        await PressAsync(button, within);
        await FillAsync(fields);
        await SubmitAsync(button);
    }

    /// <summary>Fills in fields by the beginning of their label. A file gets the value as its content.</summary>
    public async Task FillAsync(params (string Label, string Value)[] fields)
    {
        var scope = await ScopeAsync(null);
        foreach (var (label, value) in fields)
        {
            var field = scope
                .GetByLabel(new System.Text.RegularExpressions.Regex("^" + label))
                .And(Page.Locator("input:visible, select:visible, textarea:visible"))
                .First;
            await (
                await field.EvaluateAsync<string>("field => field.type") switch
                {
                    "select-one" => field.SelectOptionAsync(value),
                    "checkbox" => field.SetCheckedAsync(value == "yes"),
                    "file" => field.SetInputFilesAsync(
                        new FilePayload
                        {
                            Name = "upload",
                            MimeType = "text/plain",
                            Buffer = Encoding.UTF8.GetBytes(value),
                        }
                    ),
                    _ => field.FillAsync(value),
                }
            );
        }
    }

    /// <summary>Chooses a user or role in a group of fields. It searches if the group offers that.</summary>
    public async Task ChooseAsync(string group, string name)
    {
        var fields = (await ScopeAsync(null)).GetByRole(AriaRole.Group, new() { Name = group, Exact = true });
        if (await fields.GetByRole(AriaRole.Searchbox).CountAsync() > 0)
        {
            await Page.WaitForLoadStateAsync();
            await fields.GetByRole(AriaRole.Searchbox).FillAsync(name.Split(' ')[0]);
            await fields.Locator(".checks[aria-busy=false]").WaitForAsync();
        }

        await fields.GetByLabel(name, new() { Exact = true }).CheckAsync();
    }

    public Task SeeAsync(string text) => Assertions.Expect(Page.Locator("body")).ToContainTextAsync(text, new() { UseInnerText = true, Timeout = MaxWait });

    public Task<string> TextAsync(string selector = "main") => Page.Locator(selector).First.InnerTextAsync();

    public async Task<string> DownloadAsync(string link)
    {
        var download = await Page.RunAndWaitForDownloadAsync(() => Page.GetByRole(AriaRole.Link, new() { Name = link, Exact = true }).ClickAsync());
        return await File.ReadAllTextAsync(await download.PathAsync());
    }

    /// <summary>
    /// Checks the page with axe-core, and checks that it fits a phone. If STRONGROOM_SCREENSHOTS names a folder, this also stores pictures of the
    /// page there, in both widths and themes.
    /// </summary>
    public async Task CheckAsync(string name, bool alsoDark = false)
    {
        var folder = Environment.GetEnvironmentVariable("STRONGROOM_SCREENSHOTS");
        await Page.EvaluateAsync($"() => {{ {Axe} }}");
        await LookAsync(1440, ColorScheme.Light, withAxe: true);
        await LookAsync(375, ColorScheme.Dark, alsoDark);
        if (folder is not null)
        {
            await LookAsync(1440, ColorScheme.Dark, withAxe: false);
            await LookAsync(375, ColorScheme.Light, withAxe: false);
        }

        await Page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Light });
        await Page.SetViewportSizeAsync(1440, 900);

        async Task LookAsync(int width, ColorScheme theme, bool withAxe)
        {
            await Page.EmulateMediaAsync(new() { ColorScheme = theme });
            await Page.SetViewportSizeAsync(width, 900);
            if (folder is not null)
            {
                var height = await Page.EvaluateAsync<int>(
                    "scrollTo(0, 0), document.querySelector('dialog[open]') ? 900 : document.documentElement.scrollHeight"
                );
                await Page.SetViewportSizeAsync(width, Math.Min(height, 1700));
                await Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{name}-{width}-{theme}.png") });
            }

            Assert.Equal((name, width), (name, Math.Max(width, await Page.EvaluateAsync<int>("document.documentElement.scrollWidth"))));
            const string Run = """
                async () => (await axe.run({ resultTypes: ["violations"], preload: false })).violations
                    .filter(one => ["serious", "critical"].includes(one.impact)).map(one => `${one.id}: ${one.nodes[0].html}`).join("\n")
                """;
            var violations = withAxe ? await Page.EvaluateAsync<string>(Run) : "";
            Assert.True(violations.Length == 0, $"{name}, {theme}: {violations}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Page.Context.CloseAsync();
        Assert.Empty(_faults);
    }

    private async Task<ILocator> ScopeAsync(string? within) =>
        await Page.Locator("dialog[open]").CountAsync() > 0 ? Page.Locator("dialog[open]")
        : within is null ? Page.Locator("body")
        : Page.Locator("tr, section").Filter(new() { HasText = within }).Last;

    // Playwright can miss the event if it fires just as the wait begins. The next wait then finds the page loaded.
    private async Task WaitForLoadAsync()
    {
        const int Step = 5_000;
        for (var left = MaxWait; ; left -= Step)
        {
            try
            {
                await Page.WaitForLoadStateAsync(LoadState.Load, new() { Timeout = Step });
                return;
            }
            catch (TimeoutException) when (left > Step)
            {
                // Wait again.
            }
        }
    }

    // The mark disappears with the old page.
    private async Task LoadAsync(Func<Task> operation)
    {
        await WaitForLoadAsync();
        await Page.EvaluateAsync(
            "document.documentElement.dataset.old = 1; document.querySelectorAll(':is(.result, #messages) > :not(:has(.confirms))').forEach(old => old.remove())"
        );
        await operation();

        // The new page may reload itself at any time, so find and read the element in one call. The element <base> has no text.
        var refusal = await TextAsync("html:not([data-old]) base, html[data-old] :is(.result, #messages) > .notice:is(.bad, .warn)");
        Assert.True(refusal.Length == 0, refusal);
        await WaitForLoadAsync();
    }
}
