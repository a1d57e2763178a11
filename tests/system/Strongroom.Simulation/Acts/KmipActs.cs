using Strongroom.Kmip;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Simulation.Acts;

/// <summary>The life of a KMIP client and its objects. An object's content is the hash of its name.</summary>
internal static class KmipActs
{
    public const string Objects = $"{Model.Kms}/kmip-objects",
        ClientName = "database",
        Destroyed = "Destroyed";

    private const int MaxObjects = 3;
    private const string Client = $"{Model.Kms}/kmip-client",
        Stored = "PreActive";

    public static Act[] All =>
        [
            new("create-kmip-client", 40, 30, (site, _) => site.Model.Is(Client, Facts.Absent) && HasKey(site) ? CreateClient(site) : null),
            WithClient("revoke-kmip-client", 1, (site, _) =>
                new("revoke the KMIP client", _ => site.Aws.CallAsync("RevokeKmipClient", new { ClientName })) { Change = (Client, Facts.Absent) }
            ),
            WithClient("register-object", 30, (site, number) =>
                HasKey(site) && site.Model.Facts.In(Objects).Length < MaxObjects ? Register(site, isImported: number % 2 == 1) : null
            ),
            WithClient("destroy-object", 8, (site, number) => Act.On(In(site, Stored), number, subject => Destroy(site, subject))),
            new("restore-object", 8, 30, (site, number) => Act.On(In(site, Destroyed), number, subject => Restore(site, subject))),
        ];

    public static async Task CheckAsync(Site site)
    {
        var model = site.Model;
        model.See(Client, (await site.Aws.CallAsync("ListKmipClients", new()))["Clients"]!.AsArray().Count == 0 ? Facts.Absent : Model.Present);
        foreach (var subject in model.Facts.In(Objects).Where(subject => model.Facts[subject].Contains(Destroyed)))
        {
            WaitingPeriods.AllowEnd(site, subject, days: 30);
        }

        var listed = (await site.Aws.CallAsync("ListKmipObjects", new()))["Objects"]!.AsArray().ToDictionary(one => (string)one!["Names"]![0]!, one => one!);
        model.SeeAll(Objects, listed.ToDictionary(one => one.Key, one => (string)one.Value["State"]!));
        foreach (var (name, one) in listed)
        {
            model.Set($"{Objects}/{name}/id", (string)one["UniqueIdentifier"]!);
            model.Set($"{Objects}/{name}/record", (string)one["ObjectId"]!);
            await (model.Is(Client, Model.Present) ? FetchAsync(site, $"{Objects}/{name}") : Task.CompletedTask);
        }
    }

    public static bool HasKey(Site site) => KmsKeyActs.Kept(site) is { } key && KmsKeyActs.Rotates(key) && site.Model.Is(key, Model.Enabled);

    private static async Task FetchAsync(Site site, string subject)
    {
        var isDestroyed = site.Model.Is(subject, Destroyed);
        var found = await site.Kmip.CallAsync(Operation.Locate, [NameOf(subject)]);
        BrokenRuleException.ThrowIf(
            found!.Find(KmipTag.UniqueIdentifier, null)?.Text != (isDestroyed ? null : IdOf(site, subject).Text),
            "Locate does not agree with an object's state",
            subject
        );

        Reason? refusal =
            isDestroyed ? Reason.ObjectDestroyed
            : HasKey(site) ? null
            : Reason.PermissionDenied;
        if (await site.Kmip.CallAsync(Operation.Get, [IdOf(site, subject)], refusal) is { } answer)
        {
            BrokenRuleException.ThrowIf(refusal is not null, "Get returns an object that is destroyed or whose key is disabled", subject);
            BrokenRuleException.ThrowIf(!answer.Require(KmipTag.SecretData, null).IsSameAs(ContentOf(subject)), "an object has changed", subject);
            Ttlv[] other = [Ttlv.Of(KmipTag.ObjectType, Kmip.ObjectType.SecretData), ContentOf("other")];
            var taken = await site.Kmip.CallAsync(Operation.Import, [IdOf(site, subject), .. other], Reason.ObjectAlreadyExists)
                ?? await site.Kmip.CallAsync(Operation.Register, [NameOf(subject), .. other], Reason.NonUniqueNameAttribute);
            BrokenRuleException.ThrowIf(taken is not null, "other bytes have got an object's name or identifier", subject);
        }
    }

    private static Act WithClient(string name, int weight, Func<Site, int, Plan?> plan) =>
        new(name, weight, 30, (site, number) => site.Model.Is(Client, Model.Present) ? plan(site, number) : null);

    private static Plan CreateClient(Site site)
    {
        var input = new
        {
            ClientName,
            Scope = ClientName,
            UserName = AwsPrograms.Employee,
            KeyId = KmsKeyActs.IdOf(site, KmsKeyActs.Kept(site)!),
            Certificate = KmipDatabase.Certificate.RawData,
        };
        return new("create the KMIP client", _ => site.Aws.CallAsync("CreateKmipClient", input)) { Change = (Client, Model.Present) };
    }

    private static Plan Register(Site site, bool isImported)
    {
        var subject = $"{Objects}/{site.Model.NewName("object")}";
        Ttlv[] payload = [Ttlv.Of(KmipTag.ObjectType, Kmip.ObjectType.SecretData), NameOf(subject), ContentOf(subject)];

        // No record can have this identifier as its id.
        Ttlv[] imported = [Ttlv.Of(KmipTag.UniqueIdentifier, subject), .. payload];
        return new($"register {subject}", _ => isImported ? site.Kmip.CallAsync(Operation.Import, imported) : site.Kmip.CallAsync(Operation.Register, payload))
        {
            Change = (subject, Stored),
        };
    }

    private static Plan Destroy(Site site, string subject)
    {
        site.Model.Scheduled[subject] = Clock.Passed;
        return new($"destroy {subject}", _ => site.Kmip.CallAsync(Operation.Destroy, [IdOf(site, subject)])) { Change = (subject, Destroyed) };
    }

    private static Plan Restore(Site site, string subject) =>
        new($"restore {subject}", _ => site.Aws.CallAsync("RestoreKmipObject", new { ObjectId = site.Model.Facts[$"{subject}/record"].Single() }))
        {
            Change = (subject, Stored),
        };

    private static IEnumerable<string> In(Site site, string state) => site.Model.Facts.In(Objects).Where(subject => site.Model.Is(subject, state));

    private static Ttlv IdOf(Site site, string subject) => Ttlv.Of(KmipTag.UniqueIdentifier, site.Model.Facts[$"{subject}/id"].Single());

    private static Ttlv NameOf(string subject) =>
        Ttlv.Of(
            KmipTag.Attributes,
            Ttlv.Of(KmipTag.Name, Ttlv.Of(KmipTag.NameValue, Path.GetFileName(subject)), Ttlv.Of(KmipTag.NameType, ItemType.Enumeration, 1))
        );

    private static Ttlv ContentOf(string subject) =>
        Ttlv.Of(
            KmipTag.SecretData,
            Ttlv.Of(KmipTag.SecretDataType, ItemType.Enumeration, 2), // Seed
            Ttlv.Of(
                KmipTag.KeyBlock,
                Ttlv.Of(KmipTag.KeyFormatType, Kmip.KeyFormat.Raw),
                Ttlv.Of(KmipTag.KeyValue, Ttlv.Of(KmipTag.KeyMaterial, SHA256.HashData(Encoding.UTF8.GetBytes(subject))))
            )
        );
}
