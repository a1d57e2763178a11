using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>A JSON file in DIR that is the same on all machines, except for its layout and comments.</summary>
/// <param name="check">Throws if the file is not valid.</param>
internal sealed class WholeFileSetting(string file, Action<string> check) : SharedSetting(Path.GetFileName(file), file)
{
    public static SharedSetting[] All(Layout layout) =>
        [
            new WholeFileSetting(KeyRuleFile.PathIn(layout), file => KeyRuleFile.Read(file)),
            new WholeFileSetting(PriceList.FileOf(layout), file => PriceList.Read(file)),
        ];

    public override JsonNode? Read()
    {
        if (!File.Exists(FileName))
        {
            return null;
        }

        check(FileName);
        return SavedJson.ReadNode(FileName);
    }

    public override void Write(JsonNode? value)
    {
        if (value is null)
        {
            File.Delete(FileName);
            DiskSync.DirectoryOf(FileName);
            return;
        }

        PrivateFile.Write(FileName, value.ToJsonString(new JsonSerializerOptions { WriteIndented = true }) + "\n");
    }
}
