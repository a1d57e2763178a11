using Strongroom.Aws.Clients;
using Strongroom.Migration;
using Strongroom.Migration.KmsKeys;

namespace Strongroom.AdminCli.Migration;

internal static class MigrateKmsCommand
{
    private const string OtherKmsPrefix = "OTHER_";
    private static readonly Option<string?> Material = new("--material")
    {
        Description = "folder with the material of imported keys, as KEY-ID.bin: raw bytes, or PKCS#8 in DER",
        HelpName = "FOLDER",
    };
    private static readonly Option<bool> Bypass = new("--bypass-policy-lockout-safety-check")
    {
        Description = "also copy key policies that do not let you change the policy afterwards",
    };

    public static Command Create() =>
        MigrateCommand.CreateSubcommand(
            "kms",
            $"Copy the keys' aliases, policies, grants and tags from AWS KMS, LocalStack or moto. Variables such as {OtherKmsPrefix}AWS_ENDPOINT_URL name that KMS.",
            "strongroom migrate kms --dry-run",
            RunAsync,
            Material,
            Bypass,
            MigrateCommand.Loosen,
            MigrateCommand.Reverse
        );

    private static async Task RunAsync(ParseResult parsed, MigrationReport report, CancellationToken cancel)
    {
        var strongroom = KmsAccess.Read(Environment.GetEnvironmentVariable);
        var other = ReadOtherKmsAccess();
        var isSameKms = strongroom.Endpoint == other.Endpoint && strongroom.Region == other.Region;
        if (isSameKms && strongroom.AccessKeyId == other.AccessKeyId)
        {
            throw new RefusalException($"{OtherKmsPrefix}AWS_ENDPOINT_URL and AWS_ENDPOINT_URL name the same KMS and region.");
        }

        if (parsed.GetValue(Material) is { } folder && !Directory.Exists(folder))
        {
            throw new RefusalException($"There is no folder {folder}.");
        }

        var isImport = !parsed.GetValue(MigrateCommand.Reverse);
        var (from, to) = isImport ? (other, strongroom) : (strongroom, other);
        var loosen = parsed.GetValue(MigrateCommand.Loosen);
        var bypass = parsed.GetValue(Bypass);
        var options = new KmsMigrationOptions(parsed.GetValue(Material), KeepsIds: isImport, loosen, bypass);
        await Migrations.BetweenKmsAsync(from, to, options, report, TimeProvider.System, cancel);
    }

    private static KmsAccess ReadOtherKmsAccess()
    {
        try
        {
            return KmsAccess.Read(name => Environment.GetEnvironmentVariable(OtherKmsPrefix + name));
        }
        catch (KmsClientException missing)
        {
            throw new RefusalException(
                OtherKmsPrefix + missing.Message, // the message begins with the variable's name
                $"Name the other KMS with {OtherKmsPrefix}AWS_ENDPOINT_URL, {OtherKmsPrefix}AWS_REGION, {OtherKmsPrefix}AWS_ACCESS_KEY_ID and {OtherKmsPrefix}AWS_SECRET_ACCESS_KEY.",
                missing
            );
        }
    }
}
