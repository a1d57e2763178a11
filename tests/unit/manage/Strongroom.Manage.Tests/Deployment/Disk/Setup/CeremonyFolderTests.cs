using System.Text.Json;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Pods;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class CeremonyFolderTests : EmptyDeployment
{
    [Fact]
    public void Step_consumes_its_key_and_lists_only_its_own_results()
    {
        var folder = new CeremonyFolder(At("pod"));
        Refused("has no files of a ceremony", () => folder.BeginStep());
        foreach (var name in new[] { ".run/key", ".run/secrets", "same", "changed" })
        {
            folder.Write(name, "old");
        }

        Assert.Equal("old"u8.ToArray(), folder.BeginStep());
        folder.Write("changed", "new");
        folder.Write(".run/local/unseal", "secret");
        folder.AddSecret("one\n");
        folder.AddSecret("two\n");
        folder.WriteResults();

        Assert.False(folder.Has(".run/key"));
        Assert.Equal("---\none\n---\ntwo\n", folder.Read(".run/secrets"));
        Assert.Equal(".run/pid .run/secrets changed", string.Join(' ', folder.ReadLines(".run/results").Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData(true, 1, "phrase\none\n")]
    [InlineData(false, 2, "one\ntwo\n")]
    [InlineData(false, 3, null)]
    public void Unsealing_has_just_the_needed_secrets(bool withPassphrase, int threshold, string? input)
    {
        Put("pod/passphrase", "phrase\nmore\n");
        Put("pod/vault/shares/share-1.txt", "one\n");
        Put("pod/vault/shares/share-2.txt", "two\n");
        Put("pod/vault/shares/share-set.json", "{}");

        var file = new CeremonyFolder(At("pod")).WriteUnsealInput(withPassphrase, threshold);

        Assert.Equal(input, file is null ? null : Text(file));
    }

    [Fact]
    public void Facts_have_the_notes_of_the_script_and_a_report_of_each_pod()
    {
        var folder = new CeremonyFolder(At("pod"));
        var chart = new ChartSettings("sr", "keys", 2, ["sr.keys.svc"], [], [], [], [], 0);
        PodReport[] pods = [new(true, ClusterA, HsmA, true, "kms"), new(false, null, null, false, null)];
        Put("pod/.run/notes/ceremony.json", JsonSerializer.Serialize(chart, PodJson.Default.ChartSettings));
        Put("pod/.run/notes/pod-0", pods[0].ToJson());
        Put("pod/.run/notes/pod-1", pods[1].ToJson());
        Put("pod/.run/notes/arguments", "restore\n--backup\nlast\n");
        Put("pod/.run/notes/admins", "alice\nbob\nalice\n");
        Put("pod/.run/notes/answers.json", """{"organisation":"Example"}""");
        Put("pod/.run/notes/files", "passphrase\n");
        Assert.Null(folder.ReadFacts().Cluster);
        Put("pod/.run/notes/cluster-id", ClusterA + "\n");

        var (action, admins, read, answers, reports, files, cluster) = folder.ReadFacts();

        Assert.Equal(("restore", "sr", "Example", ClusterA), (action, read.Name, answers.Organisation, cluster));
        Assert.Equal(["alice", "bob"], admins);
        Assert.Equal(pods, reports);
        Assert.Equal("passphrase", Assert.Single(files));
        Assert.Equal(["--backup", "last"], folder.Options);
    }

    [Fact]
    public void Clients_get_the_authorities_and_the_credentials_but_no_paths_of_the_pod()
    {
        Put("client/customerCA.crt", "authority");
        Put("client/learned.json");
        Put("customer/web.env", "# comment\n. /pod/env\nexport A=1\nexport B=2\n");
        Put("customer/other.env", "export C=3\n");

        new CeremonyFolder(At("pod")).CopyClientFiles(Layout, ["web", "moved"]);

        Assert.Equal("customerCA.crt web.env", Names("pod/clients"));
        Assert.Equal(("authority", "export A=1\nexport B=2\n"), (Text("pod/clients/customerCA.crt"), Text("pod/clients/web.env")));
    }

    [Fact]
    public void Results_leave_out_the_admins_bundle_and_missing_secrets_are_no_error()
    {
        var folder = new CeremonyFolder(At("pod"));
        Put("pod/.run/key");
        Put("pod/.run/notes/secret-one", "AQI=");

        folder.BeginStep();
        folder.Write("vault/admins/cluster.bundle", "addresses");
        folder.WriteResults();

        Assert.Equal(".run/pid\n", folder.Read(".run/results"));
        Assert.Equal($"{Environment.ProcessId}\n", folder.Read(".run/pid"));
        Assert.Equal(new byte[] { 1, 2 }, folder.ReadStored("one"));
        Assert.Empty(folder.ReadStored("two"));
        Assert.Null(folder.WriteUnsealInput(withPassphrase: true, threshold: 0));
    }

    [Fact]
    public void Begin_overwrites_the_key_before_it_deletes_the_file()
    {
        using var key = File.OpenHandle(Put("pod/.run/key", "key"), share: FileShare.ReadWrite | FileShare.Delete);
        var left = new byte[3];

        new CeremonyFolder(At("pod")).BeginStep();

        Assert.Equal(3, RandomAccess.Read(key, left, 0));
        Assert.Equal(new byte[3], left);
    }

    [Fact]
    public void Unsealing_takes_the_first_shares_and_stays_in_a_private_folder_of_the_pod()
    {
        var folder = new CeremonyFolder(At("pod"));
        foreach (var number in "3615247")
        {
            Put($"pod/vault/shares/share-{number}.txt", $"{number}\n");
        }

        Put("pod/vault/shares/notes.txt", "not a share\n");
        Put("pod/vault/old/share-0.txt", "of another set\n");

        Assert.Equal(At("pod/.run/local/unseal"), folder.WriteUnsealInput(withPassphrase: false, threshold: 4));

        Assert.Equal("1\n2\n3\n4\n", Text("pod/.run/local/unseal"));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("pod/.run/local")));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("pod/.run/local/unseal")));
        Assert.True(folder.Has(CeremonyFolder.Shares));
    }
}
