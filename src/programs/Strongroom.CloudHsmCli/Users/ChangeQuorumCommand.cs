using Strongroom.CloudHsmCli.Quorum;

namespace Strongroom.CloudHsmCli.Users;

/// <summary>
/// user change-quorum token-sign register: registers the logged-in user's own public key for approvals. A signed registration token proves
/// that the user has the private key.
/// </summary>
internal static class ChangeQuorumCommand
{
    private static readonly Option<string> PublicKey = CommonOptions.Required<string>(
        "--public-key",
        "PEM file of the public key (RSA 2048 to 4096, P-256 or Ed25519)",
        "PATH"
    );
    private static readonly Option<string> SignedToken = CommonOptions.Required<string>(
        "--signed-token",
        "registration token file, signed with the key",
        "PATH"
    );

    public static Command Create(CommandShell shell) => shell.Define("register", "Register your public key for approvals", RunAsync, PublicKey, SignedToken);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var path = call.Need(SignedToken);
        var key = ChallengeFiles.ReadPublicKey(call.Need(PublicKey));
        var token = QuorumTokenFile.Only(QuorumTokenFile.Read(path), path);
        var cluster = await call.LoggedInAsync();
        await cluster.Client.RegisterQuorumKeyAsync(
            key,
            QuorumTokenFile.Bytes(token, "approval_data", path),
            QuorumTokenFile.Bytes(token, "signed", path),
            call.Cancel
        );
        return cluster.Login!.ToJson();
    }
}
