using System.Diagnostics;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class DevelopmentFolderTests : EmptyDeployment
{
    [Fact]
    public void Values_and_keys_stay_until_a_reset_which_keeps_other_files()
    {
        using (var first = DevelopmentFolder.Open(At("dev"), reset: false, values => values))
        {
            (DevelopmentRecord.Read(first.Layout) with { IsComplete = true }).Write(first.Layout);
            Refused("Another", () => DevelopmentFolder.Open(At("dev"), reset: false, values => values));
        }

        Put("dev/kms/key");
        Put("dev/notes");
        DevelopmentFolder.Open(At("dev"), reset: false, values => values with { SetsOnlyKmsEndpoint = true }).Dispose();
        Assert.True(DevelopmentRecord.Read(new(At("dev"))).SetsOnlyKmsEndpoint);
        Refused("keeps its account", () => DevelopmentFolder.Open(At("dev"), reset: false, values => values with { Label = "new" }));
        Assert.True(Has("dev/kms/key"));

        using var folder = DevelopmentFolder.Open(At("dev"), reset: true, values => values with { Label = "new" });

        Assert.Equal((false, true), (Has("dev/kms"), Has("dev/notes")));
        Assert.Equal(DevelopmentRecord.Default with { Label = "new" }, DevelopmentRecord.Read(folder.Layout));
    }

    [Fact]
    public void Reset_refuses_a_real_deployment()
    {
        Deploy();
        Refused("did not create", () => DevelopmentFolder.Open(Layout.Root, reset: true, values => values));
        DevelopmentRecord.Default.Write(Layout);
        Refused("did not create", () => DevelopmentFolder.Open(Layout.Root, reset: true, values => values));
    }

    [Fact]
    public void Unfinished_folder_is_cleared_and_its_clock_starts_again()
    {
        Put("dev/lost+found/file");
        Put("dev/development.lock");
        Refused("12 digits", () => DevelopmentFolder.Open(At("dev"), reset: false, values => values with { Account = "1" }));
        DevelopmentFolder.Open(At("dev"), reset: false, values => values).Dispose();
        var names = "cloudhsm-api.json time.json usage.json env ceremony customer client clusters hsms endpoint kms kms-anchor console xks vault kmip regions";
        Array.ForEach($"{names} backups/one backup-keys audit-of-lost-hsms tested-backups".Split(' '), name => Put($"dev/{name}"));

        using var folder = DevelopmentFolder.Open(At("dev"), reset: false, values => values);
        Assert.Equal("development.json development.lock lost+found", Names("dev"));

        Put("dev/strongroom.json");
        folder.Clear(DevelopmentRecord.Default with { IsComplete = true, ClockAhead = TimeSpan.FromDays(2), ClockUndone = TimeSpan.FromDays(1) });
        Assert.Equal(DevelopmentRecord.Default, DevelopmentRecord.Read(folder.Layout));
        Assert.False(Has("dev/strongroom.json"));
    }

    [Fact]
    public void Temporary_folder_is_deleted_at_the_end()
    {
        var folder = DevelopmentFolder.Open(null, reset: false, values => values);
        Assert.True(DevelopmentRecord.Exists(folder.Layout));
        Assert.True(Has($"{folder.Layout.Root}/development.temporary"));

        folder.Dispose();

        Assert.False(Has(folder.Layout.Root));
    }

    [Fact]
    public void Only_the_temporary_folders_of_killed_runs_are_deleted()
    {
        foreach (var name in new[] { "killed", "reused", "running" })
        {
            Put($"tmp/strongroom-dev-{name}/development.lock");
            Put($"tmp/strongroom-dev-{name}/development.temporary");
        }

        DevelopmentFolder.Open(At("tmp/strongroom-dev-chosen"), reset: false, values => values).Dispose();
        DevelopmentFolder.Open(At("tmp/strongroom-dev-reused"), reset: false, values => values).Dispose();
        var lockFile = At("tmp/strongroom-dev-running/development.lock");
        using var held = File.Open(lockFile, FileMode.Open, FileAccess.ReadWrite, FileShare.None);

        DevelopmentFolder.DeleteAbandoned(At("tmp"));

        Assert.Equal("strongroom-dev-chosen strongroom-dev-reused strongroom-dev-running", Names("tmp"));
    }

    [Fact]
    public async Task Folder_of_a_killed_run_stays_while_a_process_names_it()
    {
        var folder = At("tmp/strongroom-dev-killed");
        Put($"{folder}/development.lock");
        Put($"{folder}/development.temporary");
        var start = new ProcessStartInfo("/bin/sh", ["-c", "echo started; read -r line", folder])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var shell = Process.Start(start)!;
        await shell.StandardOutput.ReadLineAsync(Cancel);

        DevelopmentFolder.DeleteAbandoned(At("tmp"));
        shell.StandardInput.Close();
        await shell.WaitForExitAsync(Cancel);

        Assert.True(Has(folder));
    }

    [Fact]
    public void Restart_keeps_the_stored_values_and_only_a_reset_replaces_a_damaged_record()
    {
        var layout = new Layout(At("dev"));
        DevelopmentFolder.Open(layout.Root, reset: false, values => values).Dispose();
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(layout.Root));
        var ahead = TimeSpan.FromDays(2);
        var stored = DevelopmentRecord.Default with { IsComplete = true, Label = "own", ClockAhead = ahead };
        stored.Write(layout);

        using (DevelopmentFolder.Open(layout.Root, reset: false, kept => kept with { SetsOnlyOwnEndpoints = true }))
        {
            Assert.Equal(stored with { SetsOnlyOwnEndpoints = true }, DevelopmentRecord.Read(layout));
            Assert.False(Has("dev/development.temporary"));
        }

        Put("dev/development.json", "{");
        Refused("can't be read", () => DevelopmentFolder.Open(layout.Root, reset: false, values => values));
        DevelopmentFolder.Open(layout.Root, reset: true, values => values).Dispose();
        Assert.Equal(DevelopmentRecord.Default, DevelopmentRecord.Read(layout));
    }

    [Theory]
    [InlineData(".development.json.new", true)]
    [InlineData("env", false)]
    public void First_start_accepts_only_its_own_drafts_beside_the_lock(string name, bool isAccepted)
    {
        Put("dev/development.lock");
        Put($"dev/{name}");

        var failure = Record.Exception(() => DevelopmentFolder.Open(At("dev"), reset: false, kept => kept).Dispose());

        Assert.Equal((isAccepted, !isAccepted), (failure is null, failure is RefusalException));
        Assert.True(Has($"dev/{name}"));
    }

    [Fact]
    public void Reset_is_refused_when_one_cluster_is_not_for_development()
    {
        (DevelopmentRecord.Default with { IsComplete = true }).Write(Layout);
        var own = new DeployedCluster(DevelopmentMode.NewClusterId(Layout), "NON_FIPS", Now);
        DeploymentFile.Change(Layout, record => record with { Clusters = [own] });
        DevelopmentFolder.Open(Layout.Root, reset: false, values => values).Dispose();

        DeploymentFile.Change(Layout, record => record with { Clusters = [own, Deployed] });

        Refused("did not create", () => DevelopmentFolder.Open(Layout.Root, reset: true, values => values));
    }

    [Fact]
    public void DeleteAbandoned_keeps_folders_with_another_name_or_without_a_lock()
    {
        DevelopmentFolder.DeleteAbandoned(At("tmp"));
        Put("tmp/copy/development.lock");
        Put("tmp/copy/development.temporary");
        Put("tmp/strongroom-dev-damaged/development.temporary");

        DevelopmentFolder.DeleteAbandoned(At("tmp"));

        Assert.Equal("copy strongroom-dev-damaged", Names("tmp"));
    }
}
