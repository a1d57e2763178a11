using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Manage.Tests.Evidence;

namespace Strongroom.Manage.Tests.Deployment.Disk.Hsms;

public sealed class KeptAuditLogsTests : EmptyDeployment
{
    [Fact]
    public void Keep_does_not_replace_the_log_of_an_earlier_hsm_with_the_same_id()
    {
        foreach (var text in new[] { "first", "second" })
        {
            Put($"hsms/{HsmA}/audit/log", text);
            KeptAuditLogs.Keep(Layout, First.Id);
        }

        KeptAuditLogs.Keep(Layout, Second.Id);

        Assert.Equal("first", Text($"{Layout.LostAudit(First.Id)}/log"));
        Assert.Equal("second", Text($"{Layout.LostAudit(First.Id)}.2/log"));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.LostAudits));
    }

    [Fact]
    public void List_has_the_last_log_of_each_id_in_the_cluster()
    {
        Assert.Empty(KeptAuditLogs.ListFolders(Layout, MachineFolder.ClusterName));
        using var log = new WrittenLog(HsmA);
        Keep();
        log.NextSegment();
        Keep();

        var (hsm, folder) = Assert.Single(KeptAuditLogs.ListFolders(Layout, MachineFolder.ClusterName));

        Assert.Equal((HsmA, $"{Layout.LostAudit(First.Id)}.2"), (hsm, folder));
        Assert.Equal(2, KeptAuditLogs.ListSegments(Layout, MachineFolder.ClusterName).Count);
        Assert.Empty(KeptAuditLogs.ListFolders(Layout, ClusterB));
        Assert.Equal(HsmA, KeptAuditLogs.ListSegments(Layout, MachineFolder.ClusterName)[0].Hsm);

        for (var number = 3; number <= 10; number++)
        {
            Keep();
            var last = KeptAuditLogs.ListFolders(Layout, MachineFolder.ClusterName)[HsmA];
            Assert.Equal($"{Layout.LostAudit(First.Id)}.{number}", last);
        }

        void Keep()
        {
            var audit = Directory.CreateDirectory(At($"hsms/{HsmA}/audit")).FullName;
            Array.ForEach(Directory.GetFiles(log.Folder), file => File.Copy(file, Path.Combine(audit, Path.GetFileName(file))));
            KeptAuditLogs.Keep(Layout, First.Id);
        }
    }

    [Fact]
    public void Log_is_closed_when_its_last_segment_with_records_is()
    {
        using var log = new WrittenLog();
        var before = Directory.GetFiles(log.Folder);
        log.Restart();
        Assert.False(KeptAuditLogs.IsClosed(log.Folder));

        File.WriteAllText(Directory.GetFiles(log.Folder).Except(before).Single(), "");

        Assert.True(KeptAuditLogs.IsClosed(log.Folder));
    }
}
