using System.Formats.Cbor;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Attestation;

/// <summary>Answers that only an attested program can read. This test acts as the hardware's manufacturer.</summary>
[SystemTest(Needs.Processes)]
public sealed class RecipientTests : IAsyncLifetime
{
    private readonly KmsWorld _world = new();
    private readonly TestFolder _folder = new();
    private readonly ECDsa _rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP384),
        _hardware = ECDsa.Create(ECCurve.NamedCurves.nistP384);
    private readonly RSA _program = RSA.Create(2048);
    private readonly byte[] _image = RandomNumberGenerator.GetBytes(48);
    private X509Certificate2 _root = null!;

    public async ValueTask InitializeAsync()
    {
        var request = new CertificateRequest("CN=manufacturer", _rootKey, HashAlgorithmName.SHA384);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, false, 0, critical: true));
        _root = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(_folder.File("root.pem"), _root.ExportCertificatePem());
        _world.AttestationAuthorities = _folder.File("root.pem");
        await _world.InitializeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _world.DisposeAsync();
        _root.Dispose();
        _rootKey.Dispose();
        _hardware.Dispose();
        _program.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Only_the_attested_program_can_read_the_plaintext_in_the_response()
    {
        var key = await _world.KeyAsync();
        var made = (
            await _world.CallAsync(
                "GenerateDataKey",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["KeySpec"] = "AES_256",
                    ["Recipient"] = Recipient(Document()),
                }
            )
        ).Ok;
        Assert.False(made.ContainsKey("Plaintext") || made.ContainsKey("KeyMaterialId"));
        var decrypted = (
            await _world.CallAsync(
                "Decrypt",
                new JsonObject { ["CiphertextBlob"] = made["CiphertextBlob"]!.DeepClone(), ["Recipient"] = Recipient(Document()) }
            )
        ).Ok;
        Assert.False(decrypted.ContainsKey("Plaintext"));
        Assert.Equal(Open(made), Open(decrypted));
        Assert.Equal(
            16,
            Open((await _world.CallAsync("GenerateRandom", new JsonObject { ["NumberOfBytes"] = 16, ["Recipient"] = Recipient(Document()) })).Ok).Length
        );
        var pair = (
            await _world.CallAsync(
                "GenerateDataKeyPair",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["KeyPairSpec"] = "ECC_NIST_P256",
                    ["Recipient"] = Recipient(Document()),
                }
            )
        ).Ok;
        Assert.False(pair.ContainsKey("PrivateKeyPlaintext"));
        using var opened = ECDsa.Create();
        opened.ImportPkcs8PrivateKey(Open(pair), out _);
        Assert.Equal(pair["PublicKey"]!.GetValue<string>(), Convert.ToBase64String(opened.ExportSubjectPublicKeyInfo()));
    }

    [Fact]
    public async Task Policy_can_require_the_measurement_of_the_program()
    {
        var user = _world.AddUser("enclave", null);
        var key = await _world.KeyAsync(
            more: new JsonObject
            {
                ["Policy"] = $$"""
                {"Statement": [{"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::{{_world.Account}}:root"}, "Action": "kms:*", "Resource": "*"},
                 {"Effect": "Allow", "Principal": {"AWS": "{{_world.UserArn("enclave")}}"}, "Action": "kms:Decrypt", "Resource": "*",
                  "Condition": {"StringEqualsIgnoreCase": {"kms:RecipientAttestation:ImageSha384": "{{Convert.ToHexString(_image)}}" } } } ] }
                """,
            }
        );
        var ciphertext = (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!;
        Assert.Equal("hi"u8.ToArray(), Open((await DecryptAsync(Document())).Ok));
        Assert.Equal("AccessDeniedException", (await DecryptAsync(Document(image: new byte[48]))).Result);
        Assert.Equal("AccessDeniedException", (await _world.CallAsync(user, "Decrypt", new JsonObject { ["CiphertextBlob"] = ciphertext.DeepClone() })).Result);

        Task<Answer> DecryptAsync(byte[] document) =>
            _world.CallAsync(user, "Decrypt", new JsonObject { ["CiphertextBlob"] = ciphertext.DeepClone(), ["Recipient"] = Recipient(document) });
    }

    [Fact]
    public async Task Invalid_attestation_documents_are_refused()
    {
        var good = Document();
        await RefusedAsync("signature is wrong", [.. good[..^1], (byte)(good[^1] ^ 1)]);
        await RefusedAsync("more than 5 minutes off", Document(time: DateTimeOffset.UtcNow.AddMinutes(-6)));
        await RefusedAsync("no public key", Document(withKey: false));
        await RefusedAsync("malformed", good[..100]);
        await RefusedAsync("malformed", [0x84, 0x9F, 0x9F, 0x9F]);
        using var stranger = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var request = new CertificateRequest("CN=manufacturer", stranger, HashAlgorithmName.SHA384);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, false, 0, critical: true));
        using var other = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        await RefusedAsync("is not valid under the root", Document(root: other));

        async Task RefusedAsync(string cause, byte[] document)
        {
            var answer = await _world.CallAsync("GenerateRandom", new JsonObject { ["NumberOfBytes"] = 16, ["Recipient"] = Recipient(document) });
            Assert.Equal("ValidationException", answer.Result);
            Assert.Contains(cause, answer.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Permission_is_checked_before_the_document_and_the_document_causes_no_download()
    {
        var key = await _world.KeyAsync();
        foreach (
            var (operation, input) in ((string, JsonObject)[])
                [
                    ("GenerateRandom", new JsonObject { ["NumberOfBytes"] = 16 }),
                    ("GenerateDataKey", new JsonObject { ["KeyId"] = key, ["KeySpec"] = "AES_256" }),
                ]
        )
        {
            input["Recipient"] = Recipient(Document(time: DateTimeOffset.UtcNow.AddMinutes(-6)));
            Assert.Equal(
                "AccessDeniedException",
                (await _world.CallAsync(_world.AddUser($"unattested-{operation}", null), operation, input.DeepClone().AsObject())).Result
            );
            Assert.Equal("ValidationException", (await _world.CallAsync(operation, input)).Result);
        }

        // A certificate may say where its issuer's certificate can be downloaded (authority information access).
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var authority = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var request = new CertificateRequest("CN=between", authority, HashAlgorithmName.SHA384);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, false, 0, critical: true));
        using var between = request.Create(_root, DateTimeOffset.UtcNow.AddHours(-2), DateTimeOffset.UtcNow.AddHours(2), [2]).CopyWithPrivateKey(authority);
        var document = Document(root: between, issuerAt: $"http://{listener.LocalEndpoint}/issuer.crt");
        Assert.Contains(
            "is not valid under the root",
            (await _world.CallAsync("GenerateRandom", new JsonObject { ["NumberOfBytes"] = 16, ["Recipient"] = Recipient(document) })).Message,
            StringComparison.Ordinal
        );
        Assert.False(listener.Pending());
    }

    private static JsonObject Recipient(byte[] document) =>
        new() { ["KeyEncryptionAlgorithm"] = "RSAES_OAEP_SHA_256", ["AttestationDocument"] = Convert.ToBase64String(document) };

    private byte[] Open(JsonObject answer)
    {
        var envelope = new EnvelopedCms();
        envelope.Decode(Convert.FromBase64String(answer["CiphertextForRecipient"]!.GetValue<string>()));
        envelope.Decrypt(envelope.RecipientInfos[0], _program);
        return envelope.ContentInfo.Content;
    }

    private byte[] Document(byte[]? image = null, DateTimeOffset? time = null, bool withKey = true, X509Certificate2? root = null, string? issuerAt = null)
    {
        root ??= _root;
        var request = new CertificateRequest("CN=hardware", _hardware, HashAlgorithmName.SHA384);
        if (issuerAt is not null)
        {
            request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(null, [issuerAt]));
        }

        using var certificate = request.Create(root, DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddHours(1), [1]);
        var payload = new CborWriter();
        payload.WriteStartMap(null);
        payload.WriteTextString("module_id");
        payload.WriteTextString("i-test");
        payload.WriteTextString("digest");
        payload.WriteTextString("SHA384");
        payload.WriteTextString("timestamp");
        payload.WriteUInt64((ulong)(time ?? DateTimeOffset.UtcNow).ToUnixTimeMilliseconds());
        payload.WriteTextString("pcrs");
        payload.WriteStartMap(1);
        payload.WriteInt32(0);
        payload.WriteByteString(image ?? _image);
        payload.WriteEndMap();
        payload.WriteTextString("certificate");
        payload.WriteByteString(certificate.RawData);
        payload.WriteTextString("cabundle");
        payload.WriteStartArray(issuerAt is null ? 1 : 0);
        if (issuerAt is null)
        {
            payload.WriteByteString(root.RawData);
        }

        payload.WriteEndArray();
        payload.WriteTextString("public_key");
        if (withKey)
        {
            payload.WriteByteString(_program.ExportSubjectPublicKeyInfo());
        }
        else
        {
            payload.WriteNull();
        }

        payload.WriteEndMap();
        byte[] header = [0xA1, 0x01, 0x38, 0x22]; // {1: -35}
        var signed = new CborWriter();
        signed.WriteStartArray(4);
        signed.WriteTextString("Signature1");
        signed.WriteByteString(header);
        signed.WriteByteString([]);
        signed.WriteByteString(payload.Encode());
        signed.WriteEndArray();
        var document = new CborWriter();
        document.WriteTag((CborTag)18);
        document.WriteStartArray(4);
        document.WriteByteString(header);
        document.WriteStartMap(0);
        document.WriteEndMap();
        document.WriteByteString(payload.Encode());
        document.WriteByteString(_hardware.SignData(signed.Encode(), HashAlgorithmName.SHA384));
        document.WriteEndArray();
        return document.Encode();
    }
}
