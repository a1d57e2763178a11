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
        if (Destroys(before, after) && NeedOf(set, before) is { } need)
        {
            throw KmsErrors.State(before.Arn, need);
        }
    }

    /// <summary>Returns the keys that databases are known to need.</summary>
    public static KeyRecord[] In(KmsState state)
    {
        var ofSecrets = SecretKeyUse.In(state.Deployment.Records).SelectMany(use => use.Keys);
        var ofClients = state.Kmip.Clients.Select(client => new KeyName(client.Region, client.Key));
        return [.. ofSecrets.Union(ofClients).Select(state.Key).OfType<KnownKey>().Select(key => key.Record)];
    }

    /// <summary>Whether a secret needs a key that is pending deletion. Servers before 0.10.0 allowed that.</summary>
    public static bool IsEndingTooEarly(KmsState state, KeyRecord key) =>
        key.DeletionWait is not null && SecretKeyUse.In(state.Deployment.Records).Any(use => use.Secret.Ciphertext is not null && use.Keys.Contains(key.Name));

    private static bool Destroys(KeyRecord before, KeyRecord after)
    {
        var isScheduled = before.DeletionWait is null && after.DeletionWait is not null;
        var remainingIds = InUse(after).Select(material => material.Id);
        var losesMaterial = InUse(before).Any(material => !remainingIds.Contains(material.Id));
        var hadNoExpiry = InUse(before).Any() && before.Materials.All(material => material.IsPending || material is { IsThere: true, ValidTo: null });
        var getsExpiry = hadNoExpiry && InUse(after).Any(material => material.ValidTo is not null);
        return isScheduled || losesMaterial || getsExpiry;
    }

    private static IEnumerable<Material> InUse(KeyRecord key) => key.Materials.Where(material => material is { IsThere: true, IsPending: false });

    // Returns who needs the key and what to do instead, for an error message. Returns null if nothing needs the key.
    private string? NeedOf(ChangeSet set, KeyRecord key)
    {
        if (set.State.Kmip.NeedOf(key.Name) is { } user)
        {
            return $"needed by {user}. Disable the key, or first run `strongroom kmip scope set`";
        }

        if (SecretKeyUse.In(set.Deployment().Records).FirstOrDefault(use => use.Keys.Contains(key.Name)) is { } secret)
        {
            return $"needed by {secret.Name}. Disable the key instead. {secret.Advice}";
        }

        return missing.CauseFor(key) is { } cause ? $"possibly needed by a KMIP object: {cause}" : null;
    }
}
