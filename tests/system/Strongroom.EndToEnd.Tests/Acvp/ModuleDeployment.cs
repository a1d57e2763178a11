using System.Text.Json.Nodes;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Acvp;

/// <summary>A cluster in FIPS mode. It uses the FIPS provider that STRONGROOM_FIPS_MODULE and STRONGROOM_FIPS_CONFIG name, if they are set.</summary>
public sealed class ModuleDeployment : QuickstartDeployment
{
    public ModuleDeployment()
        : base("--mode", "FIPS")
    {
        if (Environment.GetEnvironmentVariable("STRONGROOM_FIPS_MODULE") is not { } module)
        {
            return;
        }

        var hsm = OnlyHsm().GetProperty("hsm").GetString()!;
        var path = Path.Combine(Dir, "hsms", hsm, "hsm.json");
        var settings = JsonNode.Parse(File.ReadAllText(path))!;
        settings["fips"] = new JsonObject { ["module"] = module, ["config"] = Environment.GetEnvironmentVariable("STRONGROOM_FIPS_CONFIG") };
        File.WriteAllText(path, settings.ToJsonString());
        Strongroom("hsm", "restart", hsm).MustSucceed();
        var info = Programs.Run(Path.Combine(Dir, "bin", "cloudhsm-cli"), ["cluster", "hsm-info"], Variables).MustSucceed();
        Assert.Contains("\"fips-state\": \"2 ", info.Output, StringComparison.Ordinal);
    }
}
