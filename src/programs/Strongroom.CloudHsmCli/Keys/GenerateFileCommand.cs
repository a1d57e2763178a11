using System.Formats.Asn1;
using System.Security.Cryptography;
using Strongroom.CloudHsmCli.Attributes;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>
/// key generate-file: writes either the public key as PEM (SubjectPublicKeyInfo, RFC 7468), or a reference file for programs that require a
/// file with the private key. The public key can be written from either key of a pair.
/// Only our OpenSSL engine and provider can use reference-pem (<see cref="ReferencePem"/>). A cloudhsm-reference-pem file names the key
/// three times:
/// - as a PKCS#11 URI (RFC 7512) in plain text, for the pkcs11 engine and other programs that accept one;
/// - as the same URI in the format that OpenSSL's pkcs11-provider reads as a key;
/// - as a reference for our provider (<see cref="KeyReferencePem"/>).
/// </summary>
internal static class GenerateFileCommand
{
    private const string Pem = "pem";
    private const string Reference = "reference-pem";
    private const string LegacyReference = "legacy-reference-pem";
    private const string CloudHsmReference = "cloudhsm-reference-pem";
    private const string KspReference = "ksp-key-reference";

    private static readonly Option<string> Encoding = CommonOptions.OneOf(
        "--encoding",
        "pem: the public key; reference-pem: a reference to an RSA or EC private key, for the OpenSSL engine and provider; cloudhsm-reference-pem: a reference to a key of any type, with its PKCS#11 URI, recommended for the OpenSSL provider; legacy-reference-pem: reference-pem for older engines. Without engine or provider, a legacy EC file creates invalid signatures",
        "ENCODING",
        Pem,
        Reference,
        CloudHsmReference,
        LegacyReference,
        KspReference
    );

    private static readonly Option<string> Path = CommonOptions.Path("the file to write");
    private static readonly Option<string[]> Filter = CommonOptions.Filter();

    public static Command Create(CommandShell shell) =>
        shell.Define("generate-file", "Write a key's public part, or a reference to it, to a file", RunAsync, Encoding, Path, Filter);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var filter = KeyFilter.Parse(call.Need(Filter));
        var encoding = call.Need(Encoding);
        if (encoding == KspReference)
        {
            throw new CommandRefusedException(
                $"{KspReference} is not supported. The key storage provider for Windows finds keys by their label, and needs no file"
            );
        }

        var session = await call.SessionAsync();
        var key = await filter.FindOneAsync(session, call.Cancel);
        var text = encoding switch
        {
            Pem => PublicKeyPem(await ReadPublicKeyAsync(session, key, call.Cancel)),
            Reference or LegacyReference => await BuildEngineReferenceAsync(session, key, encoding == LegacyReference, call.Cancel),
            _ => await BuildUriReferenceAsync(session, key, call.Cancel),
        };
        await File.WriteAllTextAsync(call.Need(Path), text, call.Cancel);
        return AnswerFor(encoding, text);
    }

    internal static JsonObject AnswerFor(string encoding, string pem)
    {
        var answer = Call.Message("Successfully generated key file");
        if (encoding == LegacyReference && ReferencePem.IsEc(pem))
        {
            const string Note = "without the engine or provider, this file creates invalid signatures without an error";
            answer["notes"] = new JsonArray(JsonValue.Create(Note));
        }

        return answer;
    }

    private static string PublicKeyPem(ReadOnlyMemory<byte> info) => PemEncoding.WriteString("PUBLIC KEY", info.Span) + "\n";

    private static async Task<ReadOnlyMemory<byte>> ReadPublicKeyAsync(HsmSession session, ulong key, CancellationToken cancel)
    {
        var results = await session.GetAttributesAsync(key, [Cka.PublicKeyInfo], cancel);
        return results is [{ Value: { Length: > 0 } info }]
            ? info
            : throw new CommandRefusedException($"The key {KeyReference.Format(key)} has no public part");
    }

    private static async Task<string> BuildEngineReferenceAsync(HsmSession session, ulong key, bool legacy, CancellationToken cancel)
    {
        var results = await session.GetAttributesAsync(key, [Cka.Class], cancel);
        RequirePrivateKey(key, results[0]);
        return ReferencePem.Write(key, await ReadPublicKeyAsync(session, key, cancel), legacy)
            ?? throw new CommandRefusedException($"The key {KeyReference.Format(key)} is neither an RSA nor an EC key; {CloudHsmReference} is for other kinds");
    }

    private static void RequirePrivateKey(ulong key, WireAttributeResult keyClass)
    {
        if (AttributeValue.ReadNumber((keyClass.Value ?? default).Span) != KeyClass.Private.Number)
        {
            throw new CommandRefusedException($"The key {KeyReference.Format(key)} is not a private key. Only private keys have references");
        }
    }

    // Returns a cloudhsm-reference-pem file: the PKCS#11 URI as text and as PEM, then our provider's key reference.
    private static async Task<string> BuildUriReferenceAsync(HsmSession session, ulong key, CancellationToken cancel)
    {
        var results = await session.GetAttributesAsync(key, [Cka.Class, Cka.Label, Cka.Id, Cka.PublicKeyInfo], cancel);
        RequirePrivateKey(key, results[0]);
        var label = results[1].Value ?? default;
        var id = results[2].Value ?? default;
        var publicKeyInfo = results[3].Value ?? default;
        if (label.IsEmpty && id.IsEmpty)
        {
            throw new CommandRefusedException($"The key {KeyReference.Format(key)} has neither label nor id, so a reference can't name it");
        }

        // The label and id may not be unique, because other users can share keys with any label and id.
        WireAttribute[] namesTemplate =
        [
            AttributeValue.Number(Cka.Class, KeyClass.Private.Number),
            .. label.IsEmpty ? [] : new[] { AttributeValue.Bytes(Cka.Label, label.ToArray()) },
            .. id.IsEmpty ? [] : new[] { AttributeValue.Bytes(Cka.Id, id.ToArray()) },
        ];
        if (await session.FindAsync(namesTemplate, cancel) is { Count: > 1 } several)
        {
            throw new CommandRefusedException(
                $"{several.Count} private keys have this label and id, and programs would take any of them for the key that the reference names. Give the key an id of its own: key set-attribute --filter key-reference={KeyReference.Format(key)} --name id --value 0x…"
            );
        }

        var token = await session.GetTokenAsync(cancel);
        string[] parts =
        [
            $"token={Escape(System.Text.Encoding.UTF8.GetBytes(token.Label.TrimEnd()))}",
            $"serial={Escape(System.Text.Encoding.UTF8.GetBytes(token.Serial.TrimEnd()))}",
            .. id.IsEmpty ? [] : new[] { $"id={Escape(id.Span, all: true)}" },
            .. label.IsEmpty ? [] : new[] { $"object={Escape(label.Span)}" },
            "type=private",
        ];
        var uri = "pkcs11:" + string.Join(';', parts);
        var reference = publicKeyInfo.IsEmpty ? "" : KeyReferencePem.Write(key, publicKeyInfo.Span);
        return $"{uri}\n{PemEncoding.WriteString("PKCS#11 PROVIDER URI", EncodeProviderUri(uri))}\n{reference}";
    }

    // The format that pkcs11-provider reads: SEQUENCE { VisibleString, UTF8String }.
    private static byte[] EncodeProviderUri(string uri)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteCharacterString(UniversalTagNumber.VisibleString, "PKCS#11 Provider URI v1.0");
            writer.WriteCharacterString(UniversalTagNumber.UTF8String, uri);
        }

        return writer.Encode();
    }

    // Percent-encodes a value in a PKCS#11 URI (RFC 7512, 2.3). With `all`, even letters and digits are encoded.
    private static string Escape(ReadOnlySpan<byte> bytes, bool all = false)
    {
        var text = new System.Text.StringBuilder();
        foreach (var value in bytes)
        {
            var isUnreserved = char.IsAsciiLetterOrDigit((char)value) || (char)value is '-' or '.' or '_' or '~';
            text.Append(isUnreserved && !all ? ((char)value).ToString() : $"%{value:X2}");
        }

        return text.ToString();
    }
}
