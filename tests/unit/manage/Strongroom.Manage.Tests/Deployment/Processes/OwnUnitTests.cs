using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class OwnUnitTests
{
    [Theory]
    [InlineData("etc/systemd/system/strongroom-etcd@b.service.d/override.conf", true)]
    [InlineData("etc/systemd/system/strongroom-etcd@.service.d/a.conf", true)]
    [InlineData("etc/systemd/system/strongroom-.service.d/a.conf", true)]
    [InlineData("etc/systemd/system/service.d/a.conf", true)]
    [InlineData("etc/systemd/system/strongroom-etcd@b.service", true)]
    [InlineData("etc/systemd/system/strongroom-etcd@.service", true)]
    [InlineData("run/systemd/system/strongroom-etcd@b.service.d/a.conf", true)]
    [InlineData("run/systemd/generator/strongroom-etcd@b.service.d/a.conf", true)]
    [InlineData("usr/lib/systemd/system/strongroom-etcd@.service", true)]
    [InlineData("etc/systemd/system/strongroom-etcd@b.service.d/override.conf.bak", false)]
    [InlineData("etc/systemd/system/strongroom-etcd@b.service.d/.hidden.conf", false)]
    [InlineData("etc/systemd/system/strongroom-etcd@c.service.d/override.conf", false)]
    [InlineData("etc/systemd/system/strongroom-etcd.service.d/override.conf", false)]
    [InlineData("etc/systemd/system/strongroom@b.service.d/override.conf", false)]
    [InlineData("etc/systemd/system.control/strongroom-etcd@b.service.d/50-MemoryMax.conf", false)]
    public void Unit_has_changed_only_by_the_files_that_systemd_reads_for_it(string file, bool hasChanged)
    {
        using var folders = new UnitFolders("strongroom-etcd@b");
        var unit = folders.Start();

        folders.Put(file, "[Service]\nNice=5\n");

        Assert.Equal(hasChanged, unit.HasChanged);
    }

    [Theory]
    [InlineData("", false, false)]
    [InlineData("# LimitNOFILE=1\n; a comment", false, false)]
    [InlineData("Environment=HTTPS_PROXY=http://proxy", true, false)]
    [InlineData("Environment=A=1 \\\n  LimitNOFILE=1", true, false)]
    [InlineData("LoadCredentialEncrypted=passphrase:/etc/a.cred", true, false)]
    [InlineData("MemoryMax=1G\nTimeoutStartSec=1h\nExecStartPre=/bin/true", true, false)]
    [InlineData("[Unit]\nAfter=pcscd.service", true, false)]
    [InlineData("LimitNOFILE = 4096", true, true)]
    [InlineData("ReadWritePaths=/etc/vendor", true, true)]
    [InlineData("SupplementaryGroups=pcscd", true, true)]
    [InlineData("RestrictRealtime=no", true, true)]
    [InlineData("ExecPaths=/usr", true, true)]
    [InlineData("MemoryDenyWriteExecute=yes", true, true)]
    [InlineData("SettingOfALaterSystemd=yes", true, true)]
    public void Setting_concerns_an_hsm_only_if_the_hsm_inherits_it(string settings, bool hasChanged, bool concernsHsm)
    {
        using var folders = new UnitFolders();
        var unit = folders.Start();

        folders.Edit(settings);

        Assert.Equal((hasChanged, hasChanged), (unit.HasChanged, unit.NeedsNewProcess));
        Assert.Equal(concernsHsm, unit.Read().Inherited != unit.AtStart.Inherited);
    }

    [Theory]
    [InlineData("KillMode=control-group")]
    [InlineData("Restart=no")]
    public void Process_stays_when_its_end_would_stop_the_hsms_or_the_service(string settings)
    {
        using var folders = new UnitFolders();
        var unit = folders.Start();

        folders.Edit(settings);

        Assert.Equal((true, false), (unit.HasChanged, unit.NeedsNewProcess));
    }

    [Fact]
    public void Removed_drop_in_is_a_change_but_a_hidden_or_rewritten_one_is_not()
    {
        using var folders = new UnitFolders();
        folders.Edit("Nice=5");
        var unit = folders.Start();

        var dropIn = folders.Edit("# The same again.\nNice=5");
        var hidden = folders.Put("run/systemd/system/strongroom.service.d/override.conf", "[Service]\nNice=6\n");
        Assert.False(unit.HasChanged);

        File.Delete(hidden);
        File.Delete(dropIn);
        Assert.True(unit.HasChanged);
    }

    [Fact]
    public void Changed_file_of_variables_is_a_change()
    {
        using var folders = new UnitFolders("strongroom@b");
        folders.Edit("EnvironmentFile=-/etc/default/strongroom-%i");
        var unit = folders.Start();

        folders.Put("etc/default/strongroom-b", "HTTPS_PROXY=http://proxy\n");

        Assert.True(unit.HasChanged);
    }

    [Theory]
    [InlineData(false, -1, false)]
    [InlineData(false, 1, true)]
    [InlineData(true, -1, true)]
    public void Next_program_knows_the_unit_of_the_process_even_after_release_0_11(bool isPassedOn, int editedAfterHours, bool hasChanged)
    {
        using var folders = new UnitFolders();
        var (passed, processStart) = (folders.Start().Start, new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc));
        File.SetLastWriteTimeUtc(folders.Edit("Nice=5"), processStart.AddHours(editedAfterHours));

        Assert.Equal(hasChanged, OwnUnit.Continue("strongroom", isPassedOn ? passed : null, processStart, folders.Root).HasChanged);
    }
}
