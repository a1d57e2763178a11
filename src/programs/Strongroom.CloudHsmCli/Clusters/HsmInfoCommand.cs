using System.Globalization;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>cluster hsm-info: shows each HSM as CloudHSM does, plus its address and lag. Needs no login.</summary>
internal static class HsmInfoCommand
{
    private const string FipsMode = "2 [FIPS mode with single factor authentication]";
    private const string NonFipsMode = "0 [non-FIPS mode with single factor authentication]";

    public static Command Create(CommandShell shell) => shell.Define("hsm-info", "Show the HSMs of the cluster", RunAsync);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var hsms = await EveryHsm.AskAsync(call.Cluster(), AskAsync, EveryHsm.AnswerTimeout, call.Cancel);
        foreach (var silent in hsms.Where(hsm => hsm.Value is null))
        {
            call.Answer.Lacks($"{silent.Name} does not answer: {silent.Cause}");
        }

        var allHealth = hsms.Select(hsm => hsm.Value?.Health);
        var described = hsms.Select(hsm => Describe(hsm, HsmHealth.CountCommitsBehind(hsm.Value?.Health, allHealth)));
        return new JsonObject { ["hsms"] = new JsonArray([.. described]) };
    }

    private static async Task<Description> AskAsync(HsmClient client, GetClusterInfoReply info, CancellationToken cancel) =>
        new(
            info,
            await client.CallAsync<GetTokenInfoRequest, GetTokenInfoReply>(new(), cancel),
            await HsmHealth.AskAsync(client, cancel),
            info.FipsProvider ? await HsmHealth.TryCallAsync<GetFipsModuleRequest, GetFipsModuleReply>(client, new(), cancel) : null
        );

    private static JsonObject Describe(HsmAnswer<Description> hsm, ulong? behind)
    {
        var json = hsm.Value is { } description ? Describe(description.Info, description.Token) : [];
        if (hsm.Value?.Fips is { } fips)
        {
            json["fips-module"] = new JsonObject
            {
                ["name"] = fips.Name,
                ["version"] = fips.Version,
                ["certificate"] = fips.Certificate == 0 ? null : fips.Certificate,
            };
        }

        json["hsm-id"] = hsm.Hsm;
        json["address"] = hsm.Address.ToString();
        json["zone"] = hsm.Zone;
        if (hsm.Value is { } answer)
        {
            json["state"] = ((HsmState)answer.Info.State).ToString().ToLowerInvariant();
            json["commits-behind"] = behind;
            json["certificate-ends"] = answer.Health.CertificateEnds is { } ends ? HsmHealth.FormatTime(ends) : null;
        }
        else
        {
            json["state"] = "unreachable";
            json["cause"] = hsm.Cause;
        }

        return json;
    }

    // The hardware versions are zero, because there is no hardware.
    private static JsonObject Describe(GetClusterInfoReply info, GetTokenInfoReply token) =>
        new()
        {
            ["vendor"] = "Strongroom",
            ["model"] = token.Model.TrimEnd(),
            ["serial-number"] = token.Serial.TrimEnd(),
            ["hardware-version-major"] = "0",
            ["hardware-version-minor"] = "0",
            ["firmware-version-major"] = token.FirmwareMajor.ToString(CultureInfo.InvariantCulture),
            ["firmware-version-minor"] = token.FirmwareMinor.ToString(CultureInfo.InvariantCulture),
            ["firmware-build-number"] = info.Version,
            ["firmware-id"] = info.Hsm,
            ["fips-state"] = info.FipsProvider && info.Mode == "FIPS" ? FipsMode : NonFipsMode,
        };

    private sealed record Description(GetClusterInfoReply Info, GetTokenInfoReply Token, HsmHealth Health, GetFipsModuleReply? Fips);
}
