using Strongroom.AdminCli.Servers;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class ConsoleCommandTests
{
    private static readonly ConsoleSettings Before = new(1, "127.0.0.1:2280", 30, ["127.0.0.2"])
    {
        PublicUrl = "https://old.example",
        Certificate = "/old.crt",
        Key = "/old.key",
    };

    [Fact]
    public void Enable_changes_only_the_given_settings()
    {
        Assert.Equal(Before, Change());
        Assert.Equal(Before with { Listen = "127.0.0.1:1" }, Change("--listen", "127.0.0.1:1"));
        Assert.Equal(Before with { IdleMinutes = 5 }, Change("--idle-minutes", "5"));
        Assert.Equal(Before with { PublicUrl = "https://new.example" }, Change("--public-url", "https://new.example"));
        Assert.Equal(Before with { Certificate = Path.GetFullPath("new.crt") }, Change("--certificate", "new.crt"));
        Assert.Equal(Before with { Key = Path.GetFullPath("new.key") }, Change("--certificate-key", "new.key"));
        Assert.Equal("127.0.0.3 127.0.0.4", string.Join(' ', Change("--proxy", "127.0.0.3", "--proxy", "127.0.0.4").Proxies));
    }

    [Fact]
    public void Enable_removes_a_setting_when_its_value_is_empty()
    {
        Assert.Equal(Before with { PublicUrl = null }, Change("--public-url", ""));
        Assert.Equal(Before with { Certificate = null, Key = null }, Change("--certificate", "", "--certificate-key", ""));
        Assert.Empty(Change("--proxy", "").Proxies);
    }

    private static ConsoleSettings Change(params string[] options) =>
        ConsoleCommand.ApplyOptions(ConsoleCommand.Create().Parse(["enable", .. options]), Before);
}
