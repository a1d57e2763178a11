using Strongroom.Kms.Kmip;

namespace Strongroom.Kms.Databases;

/// <summary>Keeps a KMS key from being destroyed while it protects the key of a database, through KMIP or Vault's API.</summary>
internal sealed class NeededKeys(MissingObjects missing)
{
    /// <summary>Checks a change of a key in its transaction. Disabling a key is always allowed, because it can be undone.</summary>
    /// <param name="before">The key without imported material that has expired.</param>
    /// <exception cref="AwsException">The change would destroy a needed key, now or later.</exception>
    public void Check(ChangeSet set, KeyRecord before, KeyRecord after)
    {
        if (EndangersMaterial(before, after) && ExplainNeed(set, before) is { } need)
        {
            throw KmsErrors.KeyInState(before.Arn, need);
        }
    }

    /// <summary>Returns the keys that databases are known to need.</summary>
    public static KeyRecord[] ListKnown(KmsState state)
    {
        var ofSecrets = SecretKeyUse.ListActive(state.Deployment.Records).SelectMany(use => use.Keys);
        var ofClients = state.Kmip.Clients.Select(client => new KeyName(client.Region, client.Key));
        return [.. ofSecrets.Union(ofClients).Select(state.Key).OfType<KnownKey>().Select(key => key.Record)];
    }

    /// <summary>Whether a secret needs a key that is pending deletion. Servers before 0.10.0 allowed that.</summary>
    public static bool IsEndingTooEarly(KmsState state, KeyRecord key) =>
        key.DeletionWait is not null
        && SecretKeyUse.ListActive(state.Deployment.Records).Any(use => use.Secret.Ciphertext is not null && use.Keys.Contains(key.Name));

    private static bool EndangersMaterial(KeyRecord before, KeyRecord after)
    {
        var isScheduled = before.DeletionWait is null && after.DeletionWait is not null;
        var remainingIds = UsableMaterials(after).Select(material => material.Id);
        var losesMaterial = UsableMaterials(before).Any(material => !remainingIds.Contains(material.Id));
        var activeBefore = before.Materials.Where(material => !material.IsPending);
        var hadNoExpiry = activeBefore.Any() && activeBefore.All(material => material is { HasToken: true, ValidTo: null });
        var getsExpiry = hadNoExpiry && UsableMaterials(after).Any(material => material.ValidTo is not null);
        return isScheduled || losesMaterial || getsExpiry;
    }

    private static IEnumerable<Material> UsableMaterials(KeyRecord key) => key.Materials.Where(material => material is { HasToken: true, IsPending: false });

    // Returns who needs the key and what to do instead, for an error message. Returns null if nothing needs the key.
    private string? ExplainNeed(ChangeSet set, KeyRecord key)
    {
        if (set.State.Kmip.FindDependent(key.Name) is { } user)
        {
            return $"needed by {user}. Disable the key, or first run `strongroom kmip scope set`";
        }

        if (SecretKeyUse.ListActive(set.Deployment().Records).FirstOrDefault(use => use.Keys.Contains(key.Name)) is { } secret)
        {
            return $"needed by {secret.Name}. Disable the key instead. {secret.Advice}";
        }

        return missing.CauseFor(key) is { } cause ? $"possibly needed by a KMIP object: {cause}" : null;
    }
}
