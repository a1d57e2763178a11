namespace Strongroom.Kms.Access;

/// <summary>The only place that authorises a new key. It has no policy yet, so the caller's own policies decide.</summary>
internal static class NewKeyAccess
{
    /// <param name="key">The key as it would be stored in its region.</param>
    /// <param name="moreActions">Actions that the operation needs besides kms:CreateKey.</param>
    /// <exception cref="AwsException">AccessDeniedException: the caller can't create the key, or set its tags.</exception>
    public static void Require(AwsCall call, KeyRecord key, params string[] moreActions)
    {
        // The caller chooses the new key's tags, so they must not count as aws:ResourceTag. For a replica, ForgetKey
        // also removes the tags of the primary key.
        RequestConditions.ForgetKey(call);
        RequestConditions.AddRequest(call, call.Operation);
        RequestConditions.AddKey(call, key with { Tags = [] });
        call.Rights.Context["aws:RequestedRegion"] = [key.Region];
        foreach (var action in moreActions.Prepend("kms:CreateKey"))
        {
            call.Rights.Require(action, "*");
        }

        // AWS's guide: "the permission must cover all KMS keys in the account and Region".
        if (key.Tags.Length > 0)
        {
            call.Rights.Require("kms:TagResource", KeyRecord.ArnOf(key.Region, key.Account, "*"));
        }

        // Add the key again with its tags. The check that the policy does not lock the caller out needs them later.
        RequestConditions.AddKey(call, key);
    }
}
