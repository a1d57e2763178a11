using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Strongroom.Files;

namespace Strongroom.HsmHost.State;

/// <summary>
/// The settings of an HSM in hsm.json, which is written when the HSM is created (docs/reference/configuration.md). It contains no secrets. If an encrypted
/// item contains the same information, the encrypted item is authoritative.
/// </summary>
/// <param name="Address">The IP address on which the HSM serves applications (port 2223) and metrics (port 9223).</param>
/// <param name="Store">The location of the cluster's store: an absolute path or a URL. If the path has moved,
/// <see cref="StateDirectory.Open"/> finds it.</param>
internal sealed partial record HsmFile(
    [property: JsonPropertyName("hsm")] string Hsm,
    [property: JsonPropertyName("address")] string Address,
    [property: JsonPropertyName("rootOfTrust")] RootOfTrustKind RootOfTrust,
    [property: JsonPropertyName("store")] string Store
)
{
    private const int MaxFileLength = 65536;

    [JsonPropertyName("audit")]
    public AuditSettings Audit { get; set; } = new();

    [JsonPropertyName("zone")]
    public string Zone { get; set; } = "a";

    /// <summary>The number of consecutive wrong passphrases after which the HSM zeroizes itself. Null: never.</summary>
    [JsonPropertyName("zeroizeAfterFailedUnseals")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ZeroizeAfterFailedUnseals { get; set; }

    /// <summary>The FIPS provider that computes everything. Null: libcrypto's default provider.</summary>
    [JsonPropertyName("fips")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FipsSettings? Fips { get; set; }

    [JsonIgnore]
    public IPEndPoint DataEndPoint => new(IPAddress.Parse(Address), 2223);

    [JsonIgnore]
    public IPEndPoint MetricsEndPoint => new(IPAddress.Parse(Address), 9223);

    /// <exception cref="StateException">The file is missing, or does not have the format that <see cref="Write"/> creates.</exception>
    public static HsmFile Read(string path)
    {
        try
        {
            if (new FileInfo(path) is { Exists: true, Length: > MaxFileLength })
            {
                throw new StateException($"{path} has more than {MaxFileLength} bytes");
            }

            var file = SavedJson.Read(path, HsmJson.Default.HsmFile) ?? throw new StateException($"{path} is empty");
            return file.FindProblem() is { } cause ? throw new StateException($"{path}: {cause}") : file;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new StateException($"{path}: {e.Message}", e);
        }
    }

    public static HsmFile ReadFrom(string directory) => Read(Path.Combine(directory, StateDirectory.HsmFileName));

    /// <summary>Returns why these settings are not valid, or null if they are.</summary>
    public string? FindProblem() =>
        this switch
        {
            { Hsm: null } or { Address: null } or { Store: null } or { Audit: null } => "a field is missing",
            _ when !HsmName().IsMatch(Hsm) => $"{Hsm} is not an HSM id (hsm- and 11 to 16 of 2-7 and a-z)",
            _ when !IPAddress.TryParse(Address, out _) => $"{Address} is not an IP address",
            { Store.Length: 0 } => "the path of the store is missing",
            { Zone: null } => "the availability zone is missing",
            _ when !ZoneName().IsMatch(Zone) => $"{Zone} is not the name of a zone (1 to 32 of a-z, A-Z, 0-9 and -)",
            { ZeroizeAfterFailedUnseals: < 3 or > 1000 } => "zeroizeAfterFailedUnseals is 3 to 1000, or is left out",
            _ => Fips?.FindProblem() ?? Audit.FindProblem(),
        };

    public void Write(string path) => StateFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(this, HsmJson.Default.HsmFile));

    [GeneratedRegex("^hsm-[2-7a-zA-Z]{11,16}$", RegexOptions.CultureInvariant)]
    private static partial Regex HsmName();

    [GeneratedRegex("^[a-zA-Z0-9-]{1,32}$", RegexOptions.CultureInvariant)]
    private static partial Regex ZoneName();
}
