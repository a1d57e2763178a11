using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Clusters;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Kms;

/// <summary>
/// <c>strongroom kms partner</c> and <c>kms key</c> copy multi-Region keys to regions that another
/// deployment serves. docs/use/kms.md describes the steps.
/// </summary>
internal static class KmsPartnerCommands
{
    private const string AddressLabel = "STRONGROOM KEY ADDRESS";
    private const string ParcelLabel = "STRONGROOM KEY PARCEL";

    private static readonly Option<string> NewFile = NewOption.Required("--out", "a new file", "FILE");
    private static readonly Argument<string> Parcel = new("FILE") { Description = "what `kms key export` wrote" };
    private static readonly Option<string> Address = NewOption.Required("--address-file", "what `kms address export` wrote in the other cluster", "FILE");
    private static readonly Option<string?> Account = new("--account")
    {
        Description = "the account in the other cluster that may receive the key (default: the account that has the key, else the first one)",
        HelpName = "NUMBER",
    };
    private static readonly Argument<string> Name = new("NAME") { Description = "your name for the other cluster" };
    private static readonly Argument<string> PartnerName = new("NAME") { Description = "the other cluster, as `kms partner list` names it" };
    private static readonly Argument<string> Key = new("KEY") { Description = "the multi-Region key: id or ARN" };

    public static IEnumerable<Command> Create() =>
        [
            ExampleHelp.Group(
                "partner",
                "Manage the other clusters with which this one exchanges multi-Region keys.",
                "strongroom kms partner list",
                CommandLineOptions.Command(
                    "create",
                    "Allow keys to be exchanged with another cluster.",
                    "strongroom kms partner create paris --address-file paris.address",
                    AddAsync,
                    [.. CommandApprovals.LoginOptions, Name, Address]
                ),
                CommandLineOptions.Command(
                    "list",
                    "List the other clusters, and show this cluster's public key.",
                    "strongroom kms partner list",
                    ListAsync,
                    [.. Actor.Options, CommandLineOptions.Json]
                ),
                CommandLineOptions.Command(
                    "delete",
                    "Stop exchanging keys with a cluster. Keys that were already sent stay there.",
                    "strongroom kms partner delete paris",
                    RemoveAsync,
                    [.. CommandApprovals.LoginOptions, PartnerName]
                )
            ),
            ExampleHelp.Group(
                "address",
                "Give other clusters what they need to send keys here.",
                CommandLineOptions.Command(
                    "export",
                    "Write the file that another cluster needs to send keys here.",
                    "strongroom kms address export --out here.address",
                    WriteAddressAsync,
                    [.. Actor.Options, NewFile]
                )
            ),
            ExampleHelp.Group(
                "key",
                "Copy multi-Region keys between clusters.",
                CommandLineOptions.Command(
                    "export",
                    "Export a multi-Region key, encrypted so that only one other cluster can import it.",
                    "strongroom kms key export mrk-1234abcd12ab34cd56ef1234567890ab --address-file paris.address --out key.parcel",
                    ExportAsync,
                    Key,
                    Address,
                    Account,
                    NewFile
                ),
                CommandLineOptions.Command(
                    "import",
                    "Import a multi-Region key that another cluster has encrypted for this one.",
                    "AWS_REGION=eu-west-3 strongroom kms key import key.parcel",
                    ImportAsync,
                    Parcel
                )
            ),
        ];

    private static async Task WriteAddressAsync(ParseResult parsed, CancellationToken cancel)
    {
        var file = RequireNewFile(parsed);
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var (address, validUntil) = await admin.MakeKeyAddressAsync(cancel);
        WriteNewPemFile(file, AddressLabel, address.Span);
        Screen.Done($"{file} is valid until {validUntil.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)}; it is not secret");
        Screen.Line($"This cluster signs with the key {Convert.ToHexStringLower((await admin.ListKeyPartnersAsync(cancel)).Own.Span)}.");
        Screen.Line("Next, in the other cluster:");
        Screen.Command($"strongroom kms partner create NAME --address-file {ShellWord.Quote(file)}");
    }

    private static async Task AddAsync(ParseResult parsed, CancellationToken cancel)
    {
        var address = await ReadPemBlockAsync(parsed.GetValue(Address)!, AddressLabel, cancel);
        using var approvals = new CommandApprovals(parsed);
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        var name = parsed.GetValue(Name)!;
        var change = new ApprovedChange(ApprovedOperation.EnrolKeyPartner, name) { Key = PartnerAddress.KeyOf(address) };
        await approvals.ChangeClusterAsync(admin, change, () => admin.EnrolKeyPartnerAsync(name, address, cancel), cancel);
        var enrolled = (await admin.ListKeyPartnersAsync(cancel)).Partners.First(partner => partner.Name == name);
        Screen.Done($"multi-Region keys may be sent to {name} and taken from it");
        Screen.Line($"It signs with the key {Convert.ToHexStringLower(enrolled.PublicKey.Span)}.");
        Screen.Line("Run `strongroom kms partner list` in the other cluster. It must show this key as its own.");
    }

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var reply = await admin.ListKeyPartnersAsync(cancel);
        static Cell[] Row(string name, ReadOnlyMemory<byte> key) => [name, Convert.ToHexStringLower(key.Span)];
        var partners = reply.Partners.Select(partner => Row(partner.Name, partner.PublicKey));
        Results.Print(parsed, ["deployment", "public key"], [Row("(this one)", reply.Own), .. partners]);
    }

    private static async Task RemoveAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        var name = parsed.GetValue(PartnerName)!;
        var change = new ApprovedChange(ApprovedOperation.WithdrawKeyPartner, name);
        await approvals.ChangeClusterAsync(admin, change, () => admin.WithdrawKeyPartnerAsync(name, cancel), cancel);
        Screen.Done($"no more keys are sent to {name} or taken from it");
    }

    private static async Task ExportAsync(ParseResult parsed, CancellationToken cancel)
    {
        var file = RequireNewFile(parsed);
        var address = await ReadPemBlockAsync(parsed.GetValue(Address)!, AddressLabel, cancel);
        var request = new JsonObject { ["KeyId"] = parsed.GetValue(Key), ["Address"] = Convert.ToBase64String(address) };
        if (parsed.GetValue(Account) is { } account)
        {
            request["Account"] = account;
        }

        var answer = await CallKmsAsync("SendKey", request, cancel);
        WriteNewPemFile(file, ParcelLabel, Convert.FromBase64String(answer["Parcel"]!.GetValue<string>()));
        Screen.Done($"{answer["KeyId"]} is in {file}, which only the other cluster's HSMs can decrypt");
        Screen.Line("Next, in the other cluster, for any region but the primary's:");
        Screen.Command($"AWS_REGION=REGION strongroom kms key import {ShellWord.Quote(file)}");
    }

    private static async Task ImportAsync(ParseResult parsed, CancellationToken cancel)
    {
        var parcel = await ReadPemBlockAsync(parsed.GetValue(Parcel)!, ParcelLabel, cancel);
        var answer = await CallKmsAsync("ReceiveKey", new JsonObject { ["Parcel"] = Convert.ToBase64String(parcel) }, cancel);
        Screen.Done($"this cluster has {answer["KeyMetadata"]!["Arn"]}");
    }

    /// <summary>Calls the KMS with the credentials that the AWS CLI would use.</summary>
    public static async Task<JsonObject> CallKmsAsync(string operation, JsonObject input, CancellationToken cancel)
    {
        using var kms = new KmsConnection(KmsAccess.Read(Environment.GetEnvironmentVariable));
        return JsonNode.Parse(await kms.CallAsync(operation, input, cancel))!.AsObject();
    }

    // Returns the value of --out. Call this before the HSM encrypts a key, because the result needs a new file.
    private static string RequireNewFile(ParseResult parsed) =>
        parsed.GetValue(NewFile) is { } file && !Path.Exists(file) ? file : throw new RefusalException($"{parsed.GetValue(NewFile)} is there already.");

    private static void WriteNewPemFile(string file, string label, ReadOnlySpan<byte> content)
    {
        using var stream = new FileStream(file, FileMode.CreateNew, FileAccess.Write);
        stream.Write(System.Text.Encoding.ASCII.GetBytes(PemEncoding.WriteString(label, content) + "\n"));
    }

    private static async Task<byte[]> ReadPemBlockAsync(string file, string label, CancellationToken cancel)
    {
        var text = await SavedText.ReadPemFileAsync(file, cancel);
        for (var rest = text.AsSpan(); PemEncoding.TryFind(rest, out var fields); rest = rest[fields.Location.End..])
        {
            if (rest[fields.Label].SequenceEqual(label))
            {
                return Convert.FromBase64String(rest[fields.Base64Data].ToString());
            }
        }

        var blockName = label.ToLowerInvariant()["strongroom ".Length..];
        throw new RefusalException(
            $"{file} has no {blockName}, or only a part of it.",
            $"It is everything from -----BEGIN {label}----- to -----END {label}-----."
        );
    }
}
