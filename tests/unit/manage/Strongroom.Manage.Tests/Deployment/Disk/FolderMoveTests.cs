using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class FolderMoveTests : IDisposable
{
    private const string Cluster = "cluster-aaaaaaaaaaa";
    private const string RegionFile = "regions/xx-central-1/region.json";

    private readonly TemporaryDirectory _folder = new();

    public static TheoryData<string, string, string> Moves =>
        [
            .. from store in (string[])["store.db", "etcd/client.crt", "machine/machine.crt"]
            from move in ((string, string)[])[("small", "big"), ("a", "a/b"), ("a/b", "a"), ("a", "ab"), ("clés & 100%", "it's \"new\" & 5%")]
            select (store, move.Item1, move.Item2),
        ];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Moves))]
    public void Moved_files_equal_those_that_were_written_at_the_new_place(string store, string from, string to)
    {
        var layout = new Layout(_folder[to]);
        Write(layout, Files(new(_folder[from]), store));

        // The second run is the one after an interruption.
        for (var run = 0; run < 2; run++)
        {
            new FolderMove(layout).CorrectPaths();

            Assert.All(Files(layout, store), file => Assert.Equal(file.Value, File.ReadAllText(Path.Combine(layout.Root, file.Key))));
        }
    }

    [Fact]
    public void Folder_that_has_not_moved_is_not_written()
    {
        var layout = new Layout(_folder.Path);
        Write(layout, Files(layout, "machine/machine.crt"));
        var before = Times();

        new FolderMove(layout).CorrectPaths();

        Assert.Equal(before, Times());

        Dictionary<string, DateTime> Times() =>
            Directory.GetFiles(layout.Root, "*", SearchOption.AllDirectories).ToDictionary(file => file, File.GetLastWriteTimeUtc);
    }

    [Fact]
    public void Damaged_file_stays_and_does_not_stop_the_others()
    {
        var layout = new Layout(_folder["new"]);
        Write(layout, new(Files(new(_folder["old"]), "store.db")) { ["kms/kms.json"] = "{," });

        new FolderMove(layout).CorrectPaths();

        Assert.Equal("{,", File.ReadAllText(Path.Combine(layout.Root, "kms/kms.json")));
        Assert.Contains(layout.Root, File.ReadAllText(Path.Combine(layout.Root, "xks/xks.json")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hsm-aaaaaaaaaaa", "new")]
    [InlineData("hsm-zzzzzzzzzzz", "old")]
    public void Repository_follows_only_when_no_other_machine_shares_it(string member, string expectedFolder)
    {
        var layout = new Layout(_folder["new"]);
        Write(layout, Files(new(_folder["old"]), "store.db"));
        HsmPlace.Keep(Path.Combine(layout.Hsms, "hsm-aaaaaaaaaaa"), [new(member, "192.0.2.1", 2223, "a")]);

        new FolderMove(layout).CorrectPaths();

        var expected = Files(new(_folder[expectedFolder]), "store.db")[RegionFile];
        Assert.Equal(expected, File.ReadAllText(Path.Combine(layout.Root, RegionFile)));
    }

    [Fact]
    public void Lent_file_is_lent_under_its_new_path()
    {
        var (old, moved) = (new Layout(_folder["old"]), new Layout(_folder["new"]));
        Write(
            old,
            new(Files(old, "store.db"))
            {
                ["tls.key"] = "key",
                ["servers/file"] = "",
                ["lent/file"] = "",
            }
        );
        new LentFiles(old).Lend(Path.Combine(old.Root, "tls.key"));
        Directory.Move(old.Root, moved.Root);

        new FolderMove(moved).CorrectPaths();

        Assert.Equal(Path.Combine(moved.Root, "lent"), Path.GetDirectoryName(new LentFiles(moved).Find(Path.Combine(moved.Root, "tls.key"))));
    }

    [Fact]
    public void Start_corrects_the_paths_when_no_supervisor_runs()
    {
        var layout = new Layout(_folder["new"]);
        Write(layout, Files(new(_folder["old"]), "store.db"));

        new FolderMove(layout).CorrectPathsForStart();

        Assert.Equal(Files(layout, "store.db")["kms/kms.json"], File.ReadAllText(Path.Combine(layout.Root, "kms/kms.json")));
    }

    [Fact]
    public void Follow_keeps_the_path_of_a_store_that_is_not_in_this_folder()
    {
        var layout = new Layout(_folder["new"]);
        var files = Files(new(_folder["old"]), "store.db");
        files.Remove($"clusters/{Cluster}/store.db");
        Write(layout, files);

        new FolderMove(layout).CorrectPaths();

        Assert.All(files, file => Assert.Equal(file.Value, File.ReadAllText(Path.Combine(layout.Root, file.Key))));
    }

    [Fact]
    public void Start_keeps_the_paths_while_a_supervisor_runs()
    {
        var layout = new Layout(_folder["new"]);
        var files = Files(new(_folder["old"]), "store.db");
        Write(layout, files);
        using var supervisor = PidFile.TryTake(layout, TimeProvider.System);

        new FolderMove(layout).CorrectPathsForStart();

        Assert.Equal(files["kms/kms.json"], File.ReadAllText(Path.Combine(layout.Root, "kms/kms.json")));
    }

    [Theory]
    [InlineData(false, "new")]
    [InlineData(true, "old")]
    public async Task Supervisor_corrects_the_paths_and_starts_even_when_that_fails(bool fails, string expectedFolder)
    {
        var (layout, log) = (new Layout(_folder["new"]), new LoggedLines());
        Write(layout, Files(new(_folder["old"]), "store.db"));
        if (fails)
        {
            Directory.CreateDirectory(Path.Combine(layout.Root, "move.lock"));
        }

        var supervisor = new Supervisor(layout, new TestClock(), log) { IsEmbedded = true };
        Assert.True(await supervisor.RunUntilAsync(new CancellationToken(canceled: true)));

        var file = Path.Combine(layout.Root, "kms/kms.json");
        var text = await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken);
        Assert.Equal(Files(new(_folder[expectedFolder]), "store.db")["kms/kms.json"], text);
        Assert.Equal(fails, log.Lines.Any(line => line.Contains("this folder was moved", StringComparison.Ordinal)));
    }

    [Fact]
    public void Folder_without_HSMs_learns_its_former_path_from_its_env_file()
    {
        var layout = new Layout(_folder["new"]);
        var former = _folder["old"];
        Write(layout, new() { ["env"] = $"export STRONGROOM_DIR={former}\n" });
        Write(layout, new() { ["strongroom.json"] = $"[\"{former}/a\"]", ["journal.json"] = $"[\"{former}/a\"]" });

        new FolderMove(layout).CorrectPaths();

        Assert.Equal($"[\"{layout.Root}/a\"]", File.ReadAllText(layout.DeploymentFile));
        Assert.Equal($"[\"{layout.Root}/a\"]", File.ReadAllText(_folder["new/journal.json"]));
        Assert.Equal(layout.Root, ShellEnvironment.FindRoot(layout));
    }

    [Fact]
    public void Start_corrects_the_path_of_the_library_when_only_the_programs_have_moved()
    {
        var layout = new Layout(_folder.Path);
        var text = $"export STRONGROOM_DIR={layout.Root}\nexport STRONGROOM_PKCS11_MODULE=/former.so\n";
        Write(layout, new() { ["env"] = text });

        new FolderMove(layout).CorrectPathsForStart();

        var module = ShellEnvironment.FindValue(File.ReadAllLines(layout.EnvironmentFile), "export STRONGROOM_PKCS11_MODULE=");
        Assert.Equal(InstalledPrograms.Pkcs11Module, module);
    }

    [Theory]
    [InlineData("""["/old", "/older/a", "/old/b"]""", """["/new", "/older/a", "/new/b"]""")]
    [InlineData("""["etcd://h/?ca=/old/a&x=/old/b"]""", """["etcd://h/?ca=/new/a&x=/old/b"]""")]
    public void FollowInJson_changes_only_paths_in_the_former_folder_and_keeps_the_mode(string before, string after)
    {
        const UnixFileMode ForGroup = PrivateFile.OwnerOnly | UnixFileMode.GroupRead;
        var file = _folder["edited.json"];
        File.WriteAllText(file, before, Encoding.Unicode);
        File.SetUnixFileMode(file, ForGroup);

        new FolderMove(new("/new")).CorrectJsonPaths(file, "/old");

        Assert.Equal((after, ForGroup), (File.ReadAllText(file), File.GetUnixFileMode(file)));
    }

    private static Dictionary<string, string> Files(Layout layout, string store)
    {
        var file = $"{layout.Root}/clusters/{Cluster}/{store}";
        var location = store == "store.db" ? file : new EtcdAccess(["192.0.2.1:2379"], "/etc/ca.crt", file, file).StoreOf(ClusterId.Parse(Cluster));
        var settings = $$"""{ "certificate": "{{Encode(layout.Root + "/tls.crt")}}", /* a comment */ "others": ["/etc/tls.key", 1], }""";
        return new()
        {
            [$"clusters/{Cluster}/{store}"] = "",
            ["hsms/hsm-aaaaaaaaaaa/hsm.json"] = $$"""{ "store": "{{Encode(location)}}" }""",
            ["customer/web.env"] = $"{Applications.SourceLine(layout)}\nexport STRONGROOM_PIN=web:secret\n",
            ["client/strongroom-pkcs11.json"] = settings,
            ["kms/kms.json"] = settings,
            ["xks/xks.json"] = settings,
            ["console/console.json"] = settings,
            ["init.json"] = settings,
            ["fips.json"] = settings,
            [RegionFile] = settings,
            ["regions/xx-central-1/former-01234567.json"] = settings,
            ["regions/xx-central-1/former-logs-aaaaaaaaaaa/region.json"] = settings,
        };

        static string Encode(string text) => JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value;
    }

    private static void Write(Layout layout, Dictionary<string, string> files)
    {
        foreach (var (name, text) in files)
        {
            var path = Path.Combine(layout.Root, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }
    }
}
