namespace Strongroom.AdminCli.Quickstart;

/// <summary>The variables that DIR/env exports, for the tools that quickstart runs itself.</summary>
internal static class ToolEnvironment
{
    public static IReadOnlyDictionary<string, string> For(Layout layout, string tokenLabel, string pin) =>
        new Dictionary<string, string>
        {
            ["STRONGROOM_PKCS11_MODULE"] = InstalledPrograms.Pkcs11Module,
            ["STRONGROOM_PKCS11_CONFIG"] = ClientConfiguration.PathIn(layout),
            ["STRONGROOM_CLI_CONFIG"] = ClientConfiguration.PathIn(layout),
            ["STRONGROOM_TOKEN_LABEL"] = tokenLabel,
            ["STRONGROOM_PIN"] = pin,
            ["CLOUDHSM_PIN"] = pin,
            ["CLOUDHSM_ROLE"] = "crypto-user",
        };
}
