using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>audit list, follow, export and verify, as an auditor uses them.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class AuditTests(QuickstartDeployment deployment) : IDisposable
{
    private readonly CommandLine _cli = new(deployment);
    private readonly Scratch _scratch = new();

    private string Export => _scratch["export"];

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("delete", "DestroyObject")]
    [InlineData("set-attribute --name label --value renamed", "ModifyObject")]
    public void Search_by_a_reused_label_finds_the_earlier_key_too(string change, string operation)
    {
        var label = $"reused-{operation}";
        string[] generate = ["key", "generate-symmetric", "aes", "--label", label, "--key-length-bytes", "32"];
        var earlier = _cli.AsUser(generate).GetProperty("key").GetProperty("key-reference").GetString();
        _cli.AsUser(["key", .. change.Split(' '), "--filter", $"attr.label={label}"]);
        var present = _cli.AsUser(generate).GetProperty("key").GetProperty("key-reference").GetString();

        Assert.Equal([earlier, present], Events("--key", label, "--operation", "GenerateKey").Select(one => one.GetProperty("keyReference").GetString()));
        Assert.Equal(earlier, Assert.Single(Events("--key", label, "--operation", operation)).GetProperty("keyReference").GetString());
    }

    [Fact]
    public void List_filters_events_by_user_operation_result_key_and_time_across_pages()
    {
        _cli.AsUser("key", "generate-symmetric", "aes", "--label", "audited", "--key-length-bytes", "32");
        var key = _cli.AsUser("key", "list", "--filter", "attr.label=audited").GetProperty("matched_keys")[0].GetProperty("key-reference").GetString()!;
        _cli.Refused(["user", "create", "--username", "audited_eve", "--role", "crypto-user", "--password", "eve-password-1"]);

        var made = Assert.Single(Events("--key", key, "--operation", "generate-key"));
        Assert.Equal(("CKR_OK", "CKM_AES_KEY_GEN"), (made.GetProperty("result").GetString(), made.GetProperty("mechanism").GetString()));
        Assert.Equal(key, made.GetProperty("keyReference").GetString());
        Assert.Equal(Sequence(made), Sequence(Assert.Single(Events("--key", "audited", "--operation", "generate-key"))));
        Assert.Contains("no key has the label", _cli.Refused(["audit", "list", "--key", "never-made"], "admin", _cli.AdminPin), StringComparison.Ordinal);
        var user = made.GetProperty("user").GetString()!;
        Assert.NotEmpty(Events("--user", user, "--operation", "CreateUser", "--failures", "--since", "1h"));
        Assert.Empty(Events("--key", key, "--result", "CKR_DEVICE_ERROR"));
        Assert.NotEmpty(Events("--key", key, "--result", "ok", "--json"));
        Assert.Empty(Events("--key", key, "--until", "1h"));

        var first = _cli.AsAdmin("audit", "list", "--max-items", "2");
        var second = _cli.AsAdmin("audit", "list", "--max-items", "2", "--starting-token", first.GetProperty("next_token").GetString()!);
        Assert.Equal([1UL, 2, 3, 4], new[] { first, second }.SelectMany(page => page.GetProperty("events").EnumerateArray()).Select(Sequence));

        // Each read of the log is itself an event in the resulting listing. Other events may be newer, such as those of the KMS.
        JsonElement NewestReading() => Assert.Single(Events("--last", "--max-items", "1", "--operation", "AuditRead"));
        var newest = NewestReading();
        Assert.Equal("admin", newest.GetProperty("user").GetString());
        Assert.True(Sequence(NewestReading()) > Sequence(newest));
    }

    [Fact]
    public async Task Follow_prints_new_events()
    {
        var follower = Task.Run(() =>
            _cli.Run(["audit", "follow", "--since", "1h", "--operation", "DestroyObject", "--user", "cli_followed", "--max-items", "1"], "admin", _cli.AdminPin)
        );
        _cli.AsAdmin("user", "create", "--username", "cli_followed", "--role", "crypto-user", "--password", "followed-password-1");
        CommandLine.Data(
            _cli.Run(["key", "generate-symmetric", "aes", "--label", "followed", "--key-length-bytes", "32"], "crypto-user", "cli_followed:followed-password-1")
        );
        CommandLine.Data(_cli.Run(["key", "delete", "--filter", "attr.label=followed"], "crypto-user", "cli_followed:followed-password-1"));
        var line = Assert.Single((await follower).MustSucceed().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal("DestroyObject", JsonElement.Parse(line).GetProperty("operation").GetString());
        _cli.AsAdmin("user", "delete", "--username", "cli_followed", "--role", "crypto-user");
    }

    [Theory]
    [InlineData("audit list")]
    [InlineData("audit list --last --since 24h")]
    public void List_is_incomplete_if_it_is_cut_and_the_user_has_asked_for_no_page(string command)
    {
        // Each call adds events.
        Waiting.Until(() => _cli.AsAdmin("audit", "list", "--max-items", "100").TryGetProperty("next_token", out _), "the log has over 100 events");

        var cut = CommandLine.Incomplete(_cli.Run(command.Split(' '), "admin", _cli.AdminPin));

        Assert.Equal(100, cut.GetProperty("returned_event_count").GetInt32());
    }

    [Fact]
    public void Export_verifies_offline_can_be_updated_and_reveals_changes_and_truncation()
    {
        var exported = _cli.AsAdmin("audit", "export", "--path", Export, "--text", "aws");
        Assert.True(exported.GetProperty("intact").GetBoolean());
        Assert.Contains("Opcode : CN_LOGIN (0xd)", File.ReadAllText(exported.GetProperty("text").GetString()!), StringComparison.Ordinal);
        File.Copy(Path.Combine(Export, "end.json"), _scratch["first-end.json"]);
        File.Copy(Path.Combine(Export, "hsm.crt"), _scratch["hsms.crt"]);
        Assert.True(_cli.AsAdmin("audit", "verify", "--path", Export).GetProperty("intact").GetBoolean());
        Assert.Contains("--certificate FILE", _cli.Refused(["audit", "verify", "--path", Export]), StringComparison.Ordinal);

        var again = _cli.AsAdmin("audit", "export", "--path", Export, "--text", "json");
        Assert.True(again.GetProperty("complete_up_to").GetUInt64() > exported.GetProperty("complete_up_to").GetUInt64());
        Assert.Equal(again.GetProperty("last_event").GetInt32(), File.ReadLines(Path.Combine(Export, "events.jsonl")).Count());

        // Verification needs only the exported folder and the certificates, no configuration and no HSM.
        var offline = CommandLine.Data(Offline("--anchor", _scratch["first-end.json"]));
        Assert.Equal(again.GetProperty("complete_up_to").GetUInt64(), offline.GetProperty("complete_up_to").GetUInt64());
        Assert.True(_cli.AsAdmin("audit", "verify", "--path", Export, "--anchor", "live").GetProperty("behind_live").GetUInt64() > 0);

        var segment = Directory.GetFiles(Export, "segment-*").Order(StringComparer.Ordinal).Last();
        var bytes = File.ReadAllBytes(segment);
        File.WriteAllBytes(segment, bytes[..(bytes.Length * 2 / 3)]);
        Assert.Contains("NOT INTACT", Refusal(Offline()), StringComparison.Ordinal);
        bytes[bytes.Length / 2] ^= 1;
        File.WriteAllBytes(segment, bytes);
        Assert.Contains("NOT INTACT", Refusal(Offline()), StringComparison.Ordinal);
    }

    [Fact]
    public void Crypto_users_cannot_read_the_log_and_wrong_options_are_explained()
    {
        Assert.Contains("role", _cli.Refused(["audit", "list"]), StringComparison.Ordinal);
        Assert.Contains("no operation", _cli.Refused(["audit", "list", "--operation", "Nonsense"], "admin", _cli.AdminPin), StringComparison.Ordinal);
        Assert.Contains("is not a time", _cli.Refused(["audit", "list", "--since", "yesterday-ish"], "admin", _cli.AdminPin), StringComparison.Ordinal);
        Assert.Contains("no such folder", _cli.Refused(["audit", "verify", "--path", _scratch["nowhere"]]), StringComparison.Ordinal);
        Directory.CreateDirectory(Export);
        File.WriteAllText(Path.Combine(Export, "segment-00000001.log"), "x");
        Assert.Contains("is not an export", _cli.Refused(["audit", "export", "--path", Export], "admin", _cli.AdminPin), StringComparison.Ordinal);
    }

    private static ulong Sequence(JsonElement e) => e.GetProperty("sequence").GetUInt64();

    private static string Refusal(Finished finished)
    {
        Assert.Equal(1, finished.ExitCode);
        return JsonElement.Parse(finished.Output).GetProperty("data").GetString()!;
    }

    private List<JsonElement> Events(params string[] arguments) => [.. _cli.AsAdmin(["audit", "list", .. arguments]).GetProperty("events").EnumerateArray()];

    private Finished Offline(params string[] arguments) =>
        Programs.Run(
            CommandLine.Executable,
            ["audit", "verify", "--path", Export, "--certificate", _scratch["hsms.crt"], .. arguments],
            new Dictionary<string, string> { ["HOME"] = Export }
        );
}
