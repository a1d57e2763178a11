using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Audit;
using static Strongroom.CloudHsmCli.Attestation.AttestationChecks;

namespace Strongroom.CloudHsmCli.Attestation;

/// <summary>
/// key attest verify: checks an attestation offline. The HSM's identity must be certified under the given root. The HSM and the cluster
/// must have signed the statement. The cluster's certificate must be valid under the customer's CA. Otherwise the command fails and gives
/// the reason.
/// </summary>
internal static class VerifyAttestationCommand
{
    private const string Format = "strongroom-key-attestation-v1";

    private static readonly Option<string> Folder = CommonOptions.Path("the attestation's folder");
    private static readonly Option<string> Root = CommonOptions.HardwareRoot();
    private static readonly Option<string> Ca = CommonOptions.Required<string>("--hsm-ca-cert", "the customer's CA, PEM", "PATH");
    private static readonly Option<string?> Nonce = new("--nonce") { Description = "the nonce that the statement must have, hexadecimal", HelpName = "HEX" };

    public static Command Create(CommandShell shell) =>
        shell.Define(
            "verify",
            "Verify an attestation offline. Example: key attest verify --path web-attestation --hardware-root owner-root.crt --hsm-ca-cert customerCA.crt",
            Run,
            Folder,
            Root,
            Ca,
            Nonce
        );

    private static Task<JsonNode> Run(Call call)
    {
        var files = new AttestationFiles(call.Need(Folder));
        var statementBytes = AttestationFiles.Read(files.Statement);
        var statement = Parse(files.Statement, statementBytes);

        var hsmCertificates = LogCertificates.Read(files.HsmCertificates);
        RequireSameKey(hsmCertificates);
        var identity = RequireTrustedChain(hsmCertificates, LogCertificates.Read(call.Need(Root)), "the HSM's identity", call.Need(Root));
        RequireSigned(identity, HashAlgorithmName.SHA384, statementBytes, files.HsmSignature, "the HSM's identity");
        Require(
            identity.GetNameInfo(X509NameType.SimpleName, forIssuer: false) == $"HSM:{Text(statement, "hsm")}",
            $"the identity's certificate is for {identity.Subject}, but the statement is from {Text(statement, "hsm")}"
        );

        var clusterCertificates = LogCertificates.Read(files.ClusterCertificate);
        var cluster = RequireTrustedChain(clusterCertificates, LogCertificates.Read(call.Need(Ca)), "the cluster's certificate", call.Need(Ca));
        RequireSigned(cluster, HashAlgorithmName.SHA256, statementBytes, files.ClusterSignature, "the cluster");

        if (call.Get(Nonce) is { } nonce)
        {
            var hasSameNonce =
                statement["nonce"] is { } statedNonce
                && AttributeValue.ParseHex("nonce", (string)statedNonce!).AsSpan().SequenceEqual(AttributeValue.ParseHex("--nonce", nonce));
            Require(hasSameNonce, "the statement has another nonce");
        }

        return Task.FromResult<JsonNode>(new JsonObject { ["message"] = "Attestation verified successfully", ["statement"] = statement });
    }

    private static JsonObject Parse(string path, byte[] data)
    {
        try
        {
            var statement =
                JsonNode.Parse(data, documentOptions: new JsonDocumentOptions { MaxDepth = 8 }) as JsonObject
                ?? throw new JsonException("it is not a JSON object");
            return Text(statement, "format") == Format ? statement : throw new JsonException($"its format is not {Format}");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new CommandRefusedException($"{path} is not a key attestation: {e.Message}", e);
        }
    }

    private static string? Text(JsonObject statement, string name) => (string?)statement[name];
}
