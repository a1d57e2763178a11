using Strongroom.AuditClient;
using Strongroom.CloudHsmCli.Quorum;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>cluster mtls: manages the CAs of client certificates, and whether clients must present one.</summary>
internal static class MtlsCommands
{
    private const string None = "none";
    private const string Cluster = "cluster";

    private static readonly Option<string> Path = CommonOptions.Path("PEM file of the CA: issuing CA first, root last");
    private static readonly Option<string> Reference = CommonOptions.Required<string>("--certificate-reference", "the anchor's reference, 0x… or decimal", "N");
    private static readonly Option<string> Level = CommonOptions.OneOf("--level", "whether clients must present a certificate", "LEVEL", None, Cluster);

    public static IEnumerable<Command> CreateAll(CommandShell shell) =>
        [
            shell.Define("register-trust-anchor", "Trust the client certificates of a CA", RegisterAsync, Path, ApprovalFile.Option),
            shell.Define(
                "deregister-trust-anchor",
                "Stop trusting the client certificates of a CA, and close those clients' connections",
                DeregisterAsync,
                Reference,
                ApprovalFile.Option
            ),
            shell.Define("list-trust-anchors", "List the CAs whose client certificates are trusted", ListAsync),
            shell.Define("get-enforcement", "Show whether clients must present a certificate", GetEnforcementAsync),
            shell.Define("set-enforcement", "Set whether clients must present a certificate", SetEnforcementAsync, Level, ApprovalFile.Option),
        ];

    private static async Task<JsonNode> RegisterAsync(Call call)
    {
        var path = call.Need(Path);
        if (new FileInfo(path) is { Exists: true, Length: > ClusterLimits.MaxTrustAnchorLength })
        {
            throw new CommandRefusedException(
                $"Oversized Certificate: Certificate is too long. {path} has more than {ClusterLimits.MaxTrustAnchorLength} bytes"
            );
        }

        var certificates = await SavedText.ReadPemFileAsync(path, call.Cancel);
        var cluster = await call.LoggedInAsync();
        await ApprovalFile.SendIfGivenAsync(call);
        var reference = await cluster.Client.RegisterTrustAnchorAsync(certificates, call.Cancel);
        var anchors = await cluster.Client.ListTrustAnchorsAsync(call.Cancel);
        return new JsonObject { ["trust_anchor"] = Describe(anchors.First(anchor => anchor.Reference == reference)) };
    }

    private static async Task<JsonNode> DeregisterAsync(Call call)
    {
        var reference = ParseReference(call.Need(Reference));
        var cluster = await call.LoggedInAsync();
        await ApprovalFile.SendIfGivenAsync(call);
        await cluster.Client.DeregisterTrustAnchorAsync(reference, call.Cancel);
        return Call.Message($"Trust anchor with reference {FormatReference(reference)} deregistered successfully");
    }

    private static async Task<JsonNode> ListAsync(Call call)
    {
        var anchors = await call.Cluster().Client.ListTrustAnchorsAsync(call.Cancel);
        return new JsonObject { ["trust_anchors"] = new JsonArray([.. anchors.Select(Describe)]) };
    }

    private static async Task<JsonNode> GetEnforcementAsync(Call call)
    {
        var cluster = await call.LoggedInAsync();
        return new JsonObject { ["mtls-enforcement-level"] = await cluster.Client.GetMtlsEnforcementAsync(call.Cancel) ? Cluster : None };
    }

    private static async Task<JsonNode> SetEnforcementAsync(Call call)
    {
        var level = call.Need(Level);
        var cluster = await call.LoggedInAsync();
        await ApprovalFile.SendIfGivenAsync(call);
        await cluster.Client.SetMtlsEnforcementAsync(level == Cluster, call.Cancel);
        return Call.Message($"Mtls enforcement level set to {char.ToUpperInvariant(level[0])}{level[1..]} successfully");
    }

    private static JsonObject Describe(WireTrustAnchor anchor) =>
        new()
        {
            ["certificate-reference"] = FormatReference(anchor.Reference),
            ["certificate"] = anchor.Certificates,
            ["cluster-coverage"] = "full",
        };

    private static string FormatReference(ulong reference) => $"0x{reference:x2}";

    private static ulong ParseReference(string text) =>
        FilterText.TryParseNumber(text, out var reference)
            ? reference
            : throw new CommandRefusedException($"A certificate-reference is a number, 0x… or decimal, not {text}");
}
