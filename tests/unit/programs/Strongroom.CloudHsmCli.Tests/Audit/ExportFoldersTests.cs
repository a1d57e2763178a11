using Strongroom.Audit;
using Strongroom.CloudHsmCli.Audit;

namespace Strongroom.CloudHsmCli.Tests.Audit;

public sealed class ExportFoldersTests : IDisposable
{
    private readonly string _export = Directory.CreateTempSubdirectory("export-").FullName;

    public void Dispose() => Directory.Delete(_export, recursive: true);

    [Fact]
    public void Export_uses_subfolders_only_when_there_are_several_HSMs()
    {
        Assert.Equal(_export, ExportFolders.ChooseFolder(_export, "hsm-a", isOnly: true));
        Assert.Equal(Own("hsm-a"), ExportFolders.ChooseFolder(_export, "hsm-a", isOnly: false));
    }

    [Fact]
    public void Export_continues_in_its_existing_folders_when_HSMs_have_joined_or_left()
    {
        Export(_export, "hsm-a");
        Assert.Equal(_export, ExportFolders.ChooseFolder(_export, "hsm-a", isOnly: false));
        Assert.Equal(Own("hsm-b"), ExportFolders.ChooseFolder(_export, "hsm-b", isOnly: false));

        Export(Own("hsm-b"), "hsm-b");
        Assert.Equal(Own("hsm-b"), ExportFolders.ChooseFolder(_export, "hsm-b", isOnly: true));
    }

    [Fact]
    public void All_logs_of_an_export_are_found_and_other_folders_are_not()
    {
        Assert.Equal([_export], ExportFolders.ListLogFolders(_export));
        Export(Own("hsm-b"), "hsm-b");
        Export(Own("copy"), "hsm-a");
        Directory.CreateDirectory(Own("hsm-empty"));
        Assert.Equal([Own("hsm-b")], ExportFolders.ListLogFolders(_export));
        Export(_export, "hsm-a");
        Assert.Equal([_export, Own("hsm-b")], ExportFolders.ListLogFolders(_export));
    }

    private static void Export(string folder, string hsm)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, LogFiles.End), new AuditHead("cluster-test", hsm, 1, 1, default, DateTimeOffset.UnixEpoch, default).ToJson());
    }

    private string Own(string name) => Path.Combine(_export, name);
}
