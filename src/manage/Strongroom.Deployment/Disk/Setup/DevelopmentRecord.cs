using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Aws.Identities;
using Strongroom.Aws.SigV4;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>development.json: the fixed values of a deployment in development mode.</summary>
/// <param name="Region">The region of the cluster, of seeds, and of requests that name none.</param>
/// <param name="Pin">USER:PASSWORD of the crypto user. The admin has the same password.</param>
public sealed record DevelopmentRecord(int Format, string Account, string Region, string Pin)
{
    /// <summary>The account and the region are those of LocalStack.</summary>
    public static DevelopmentRecord Default { get; } = new(1, "000000000000", "us-east-1", "crypto_user:password");

    /// <summary>False while the deployment is being created or reset. Its other files then have no value.</summary>
    [JsonRequired]
    public bool IsComplete { get; init; }

    /// <summary>How far the KMS's clock is ahead of the machine's.</summary>
    public TimeSpan ClockAhead { get; init; }

    /// <summary>How far resets have moved that clock back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan ClockUndone { get; init; }

    /// <summary>The label of the PKCS#11 token. Null for the usual one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Label { get; init; }

    /// <summary>Whether DIR/env keeps the endpoints of other AWS services. Each start chooses this again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SetsOnlyOwnEndpoints { get; init; }

    /// <summary>Whether DIR/env also keeps the endpoints of IAM, STS and the CloudHSM API.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SetsOnlyKmsEndpoint { get; init; }

    public byte[] Password() => Encoding.UTF8.GetBytes(Pin.Split(':', 2)[^1]);

    public static bool Exists(Layout layout) => File.Exists(layout.DevelopmentFile);

    public static DevelopmentRecord Read(Layout layout)
    {
        var file = layout.DevelopmentFile;
        var record = VersionedFile.Read(file, DeploymentJson.Default.DevelopmentRecord);
        if (record is not { Format: 1, Account: not null, Region: not null, Pin: not null })
        {
            throw VersionedFile.Unreadable(file, new JsonException("it is incomplete, or has a newer format"));
        }

        return record;
    }

    public string? FindFault()
    {
        if (!IdentityChanges.IsAccount(Account))
        {
            return $"The account '{Account}' does not have 12 digits.";
        }

        if (!RegionName.IsValid(Region))
        {
            return $"'{Region}' is not the name of a region, such as {Default.Region}.";
        }

        var hasUser = Pin.Split(':', 2) is [{ Length: > 0 }, _];
        if (!hasUser || Password().Length is < 4 or > 32)
        {
            return "The PIN must be PASSWORD or USER:PASSWORD, and the password must have 4 to 32 bytes.";
        }

        if (Label is not null && (Encoding.UTF8.GetByteCount(Label) > 32 || Label.Any(char.IsControl)))
        {
            return "The label must be printable, and have at most 32 bytes.";
        }

        return null;
    }

    public void Write(Layout layout) => PrivateFile.WriteJson(layout.DevelopmentFile, this, DeploymentJson.Default.DevelopmentRecord);
}
