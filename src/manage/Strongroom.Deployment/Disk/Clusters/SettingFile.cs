using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>Changes JSON files that people also edit.</summary>
internal static class SettingFile
{
    /// <summary>Replaces or adds a member of a file that has other members. The rest of the file stays, including comments.</summary>
    public static void WriteMember(string file, string name, JsonNode? value) => WriteMemberJson(file, name, value?.ToJsonString() ?? "null", mayAdd: true);

    /// <exception cref="JsonException">The member is missing, and may not be added.</exception>
    public static void WriteMemberJson(string file, string name, string json, bool mayAdd)
    {
        var text = Encoding.UTF8.GetBytes(SavedText.ReadFile(file));
        var (start, end) = FindValue(text, name);
        var isPresent = start < end;
        if (!isPresent && !mayAdd)
        {
            throw new JsonException($"it has no {name}");
        }

        var inserted = isPresent ? json : $"\n  \"{name}\": {json},";
        PrivateFile.Write(file, Encoding.UTF8.GetString(text.AsSpan(0, start)) + inserted + Encoding.UTF8.GetString(text.AsSpan(end)));
    }

    /// <summary>Returns only the certificates of a PEM file. Other machines get this text instead of the path.</summary>
    /// <exception cref="RefusalException">The file has no certificate.</exception>
    public static string ReadAuthorities(string file)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(SavedText.ReadPemFile(file));
            if (certificates.Count == 0)
            {
                throw new RefusalException($"{file} contains no certificate.");
            }

            return certificates.ExportCertificatePems() + "\n";
        }
        catch (CryptographicException broken)
        {
            throw new RefusalException($"{file} can't be read: {broken.Message}", inner: broken);
        }
        finally
        {
            certificates.ToList().ForEach(certificate => certificate.Dispose());
        }
    }

    /// <summary>Returns the path of a local file with these certificates. If there is none, writes a new one.</summary>
    public static string WriteAuthorities(string pem, IEnumerable<string> localFiles, string folder)
    {
        if (localFiles.FirstOrDefault(file => File.Exists(file) && ReadAuthorities(file) == pem) is { } existingFile)
        {
            return existingFile;
        }

        var copy = Path.Combine(folder, $"ca-{SharedValue.HashOf(pem)![..16]}.crt");
        PrivateFile.Write(copy, pem);
        return copy;
    }

    public static DateTime LastChangeOf(SharedSetting setting) => File.GetLastWriteTimeUtc(setting.FileName);

    /// <summary>When this machine's copy of the KMS's records was last written, UTC.</summary>
    public static DateTime LastChangeOf(DeploymentRecords records) => File.GetLastWriteTimeUtc(Path.Combine(records.Folder, DeploymentRecords.FileName));

    /// <summary>Returns the byte range of a top-level member's value, including any quotation marks.</summary>
    /// <remarks>For a missing member, returns an empty range just after the opening brace.</remarks>
    private static (int Start, int End) FindValue(ReadOnlySpan<byte> text, string name)
    {
        var reader = new Utf8JsonReader(text, new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
        reader.Read();
        var afterBrace = (int)reader.BytesConsumed;
        while (reader.Read())
        {
            if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 } && reader.ValueTextEquals(name))
            {
                reader.Read();
                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                return (start, (int)reader.BytesConsumed);
            }
        }

        return (afterBrace, afterBrace);
    }
}
