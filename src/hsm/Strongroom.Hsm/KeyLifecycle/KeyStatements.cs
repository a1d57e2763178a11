using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.KeyLifecycle;

/// <summary>Attests keys in JSON: the public key and all non-secret attributes. These exact bytes are signed.</summary>
internal sealed class KeyStatements(KeyRing ring)
{
    public const string Format = "strongroom-key-attestation-v1";

    // The text is for people and scripts, not for HTML, so characters need no escaping for it.
    private static readonly JsonWriterOptions Pretty = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public sealed record Setting(string Cluster, string Hsm, ClusterMode Mode, string Version, DateTimeOffset Now);

    /// <summary>Returns the statement. Only the key's users can get one.</summary>
    public Outcome<byte[]> Write(CallingInstance caller, ObjectHandle handle, Setting setting, ReadOnlySpan<byte> nonce)
    {
        Outcome<(HsmObject Object, Standing Standing)> visible = ring.FindVisible(handle, caller);
        if (!visible.IsOk)
        {
            return visible.Cause;
        }

        HsmObject item = visible.Value.Object;
        if (!item.IsKey)
        {
            return Refusals.NotAKey;
        }

        if (visible.Value.Standing <= Standing.Admin) // admins can list a key, but are not its users
        {
            return Refusals.RoleMayNot;
        }

        ReadOnlyMemory<byte> publicHalf = default;
        if (item.Class != ObjectClass.SecretKey)
        {
            Outcome<ReadOnlyMemory<byte>> info = ring.ReadPublicAttribute(item, caller, AttributeType.PublicKeyInfo);
            if (!info.IsOk)
            {
                return info.Cause;
            }

            publicHalf = info.Value;
        }

        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Pretty))
        {
            WriteStatement(json, item, setting, nonce, publicHalf.Span);
        }

        return buffer.WrittenSpan.ToArray();
    }

    private static void WriteStatement(Utf8JsonWriter json, HsmObject item, Setting setting, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> publicHalf)
    {
        json.WriteStartObject();
        json.WriteString("format", Format);
        json.WriteString("cluster", setting.Cluster);
        json.WriteString("hsm", setting.Hsm);
        json.WriteString("mode", setting.Mode == ClusterMode.Fips ? "FIPS" : "NON_FIPS");
        json.WriteBoolean("fips-provider", item.Has(ObjectFlags.OfFipsProvider));
        if (Crypto.FipsModule.Loaded is { } module)
        {
            json.WriteString("present-fips-module", $"{module.Name} {module.Version}");
        }

        json.WriteString("version", setting.Version);
        json.WriteString("time", setting.Now.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));
        if (!nonce.IsEmpty)
        {
            json.WriteString("nonce", Convert.ToHexStringLower(nonce));
        }

        WriteKey(json, item, publicHalf);
        json.WriteEndObject();
    }

    private static void WriteKey(Utf8JsonWriter json, HsmObject item, ReadOnlySpan<byte> publicHalf)
    {
        json.WriteStartObject("key");
        json.WriteString("key-reference", $"0x{item.Handle.Value:x16}");
        json.WriteStartObject("attributes");
        foreach (AttributeType type in ObjectRules.Find(item.Class, item.KeyType)!.Keys.Order())
        {
            if (IsListed(type, item) && OpenAttributes.TryRead(item, type, out ReadOnlyMemory<byte> value) && value.Length > 0)
            {
                WriteAttribute(json, type, value.Span);
            }
        }

        json.WriteEndObject();
        if (!publicHalf.IsEmpty)
        {
            json.WriteString("public-key-sha256", Convert.ToHexStringLower(SHA256.HashData(publicHalf)));
            json.WriteString("public-key", PemEncoding.WriteString("PUBLIC KEY", publicHalf));
        }

        json.WriteEndObject();
    }

    // The public key has its own field. A key that was not generated here has no generating mechanism.
    private static bool IsListed(AttributeType type, HsmObject item) =>
        type switch
        {
            AttributeType.PublicKeyInfo or AttributeType.UniqueId => false,
            AttributeType.KeyGenMechanism => item.Has(ObjectFlags.Local),
            _ => true,
        };

    private static void WriteAttribute(Utf8JsonWriter json, AttributeType type, ReadOnlySpan<byte> value)
    {
        string name = AttributeNames.Of(type);
        switch (AttributeKinds.Find(type)!.Kind)
        {
            case ValueKind.Boolean:
                json.WriteBoolean(name, value[0] != 0);
                break;
            case ValueKind.Number when type == AttributeType.Class:
                json.WriteString(name, AttributeNames.Constant("CKO", ((ObjectClass)ReadNumber(value)).ToString()));
                break;
            case ValueKind.Number when type == AttributeType.KeyType:
                json.WriteString(name, AttributeNames.Constant("CKK", ((KeyType)ReadNumber(value)).ToString()));
                break;
            case ValueKind.Number:
                json.WriteNumber(name, ReadNumber(value));
                break;
            case ValueKind.Date:
                json.WriteString(name, value);
                break;
            case ValueKind.Bytes when type == AttributeType.Label:
                json.WriteString(name, Encoding.UTF8.GetString(value));
                break;
            case ValueKind.Template:
                json.WriteStartObject(name);
                foreach (RawAttribute member in OpenAttributes.UnpackTemplate(value))
                {
                    WriteAttribute(json, member.Type, member.Value.Span);
                }

                json.WriteEndObject();
                break;
            default:
                json.WriteString(name, "0x" + Convert.ToHexStringLower(value));
                break;
        }
    }

    private static ulong ReadNumber(ReadOnlySpan<byte> value) => BinaryPrimitives.ReadUInt64LittleEndian(value);
}
