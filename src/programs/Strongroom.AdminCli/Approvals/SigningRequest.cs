using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;

namespace Strongroom.AdminCli.Approvals;

/// <summary>A request for a signature, read from a token file. The file formats are those of CloudHSM's command line.</summary>
/// <param name="value">The 32 bytes that are signed.</param>
/// <param name="request">The operation that the signature approves. Null if the signature is for a login or for the registration of a key.</param>
/// <param name="isRegistration">Whether the signature is for the registration of a key. Used only if <paramref name="request"/> is null.</param>
internal sealed class SigningRequest(string path, byte[] value, ApprovalRequest? request, bool isRegistration)
{
    private const int ChallengeSize = 32;

    /// <summary>Null unless the file is for a request that waits in the cluster.</summary>
    private RequestFile? WaitingRequest { get; init; }

    /// <summary>Reads any kind of token file, and checks that the bytes to sign belong to what is shown.</summary>
    /// <exception cref="InvalidDataException">The file is not a valid token file.</exception>
    public static SigningRequest Read(string path)
    {
        var file = FileLock.WhenUnlocked(() => QuorumTokenFile.Read(path));
        if (RequestFile.Find(file, path) is { } waiting)
        {
            return new SigningRequest(path, waiting.Digest(), request: null, isRegistration: false) { WaitingRequest = waiting };
        }

        if (file["tokens"] is not null)
        {
            return ReadLoginOrRegistration(path, QuorumTokenFile.Only(file, path));
        }

        var data = QuorumTokenFile.Bytes(file, "approval_data", path);
        var digest = SHA256.HashData(data);
        if (!digest.AsSpan().SequenceEqual(QuorumTokenFile.Bytes(file, "token", path)))
        {
            throw new InvalidDataException(
                $"{path} was changed: its \"token\" does not belong to its \"approval_data\". A signature could approve another operation than the one shown."
            );
        }

        return new SigningRequest(path, digest, ApprovalRequest.Read(data), isRegistration: false);
    }

    public void Show(string user)
    {
        if (WaitingRequest is not null)
        {
            Screen.Line($"{user} approves the request with the code {OperationTexts.Code(WaitingRequest.Acts)} in {Printable.Text(WaitingRequest.Cluster)}:");
            Array.ForEach(WaitingRequest.Acts.Split('\n'), operation => Screen.Line($"  {ApprovalText.DescribeOperation(operation)}"));
            return;
        }

        if (request is null && isRegistration)
        {
            Screen.Line($"This registers a key with which {user} will sign approvals and logins.");
            return;
        }

        if (request is null)
        {
            Screen.Line($"This is a login of {user} with a second factor, or the registration of one.");
            Screen.Warning(
                $"The file does not say who logs in. Sign only if you have just asked for this file yourself. If not, somebody else could log in as {user}, or use your signature as an approval."
            );
            return;
        }

        Screen.Line($"{user} approves one operation:");
        Screen.Line($"  operation     {ApprovalText.Describe(request)}");
        Screen.Line($"  requested by  {RoleName.Of(request.Role)} {Printable.Text(request.User)}");
        Screen.Line($"  cluster       {Printable.Text(request.Cluster)}, on {Printable.Text(request.Hsm)}");
    }

    /// <summary>Adds the user's signature to the file, and replaces an earlier signature of this user. Several people may sign at the same time.</summary>
    public void Sign(string user, ApprovalKey key)
    {
        var signature = Convert.ToBase64String(key.Sign(value));
        var poll = new PollTimer(TimeSpan.MaxValue);
        while (!FileLock.WhenUnlocked(() => TryChange(file => AddSignature(file, user, signature))))
        {
            poll.Block(); // another user has just signed
        }
    }

    private static SigningRequest ReadLoginOrRegistration(string path, JsonNode token)
    {
        var unsigned = QuorumTokenFile.Bytes(token, "unsigned", path);
        if (unsigned.Length != ApprovalKey.ValueSize)
        {
            throw new InvalidDataException($"{path}: \"unsigned\" has {unsigned.Length} bytes, not {ApprovalKey.ValueSize}.");
        }

        if (token["approval_data"] is null)
        {
            return new SigningRequest(path, unsigned, request: null, isRegistration: false);
        }

        // Accept only data of a challenge's size. An operation's data are longer, so this can't approve an operation.
        var challenge = QuorumTokenFile.Bytes(token, "approval_data", path);
        var isHashOfChallenge = challenge.Length == ChallengeSize && SHA256.HashData(challenge).AsSpan().SequenceEqual(unsigned);
        return isHashOfChallenge
            ? new SigningRequest(path, unsigned, request: null, isRegistration: true)
            : throw new InvalidDataException($"{path} was changed: its \"unsigned\" does not belong to its \"approval_data\".");
    }

    private void AddSignature(JsonObject file, string user, string signature)
    {
        // The file of a login or a registration takes only one signature.
        if (request is null && WaitingRequest is null)
        {
            QuorumTokenFile.Only(file, path)["signed"] = signature;
            return;
        }

        // Crypto users approve what is done with a key. Admins approve everything else.
        var isAboutKey = request is { Key: not 0 };
        var role = RoleName.Of(isAboutKey ? Wire.Role.CryptoUser : Wire.Role.Admin);
        bool IsUser(string? name) => string.Equals(name, user, StringComparison.OrdinalIgnoreCase);
        bool IsOfThisUser(JsonNode? entry) => IsUser((string?)entry?["username"]) && (string?)entry?["role"] == role;
        var otherSignatures = (file["signatures"] as JsonArray ?? []).Where(entry => !IsOfThisUser(entry));
        file["signatures"] = new JsonArray([
            .. otherSignatures.Select(entry => entry?.DeepClone()),
            new JsonObject
            {
                ["username"] = user,
                ["role"] = role,
                ["signature"] = signature,
            },
        ]);
    }

    // Returns false if another process has changed the file meanwhile.
    // Overwrites the file in place, because it may belong to another user.
    private bool TryChange(Action<JsonObject> change)
    {
        var bytesWhenRead = SavedText.ReadBytes(path);
        var file = QuorumTokenFile.Read(path);
        change(file);
        using var stream = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        var bytesUnderLock = new byte[stream.Length];
        stream.ReadExactly(bytesUnderLock);
        if (!bytesUnderLock.AsSpan().SequenceEqual(bytesWhenRead))
        {
            return false;
        }

        var text = QuorumTokenFile.Format(file);
        stream.Position = 0;
        stream.Write(text);
        stream.SetLength(text.Length);
        return true;
    }
}
