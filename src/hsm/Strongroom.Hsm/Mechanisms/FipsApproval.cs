namespace Strongroom.Hsm.Mechanisms;

/// <summary>Whether a cluster in FIPS mode may use a mechanism (SP 800-131A, SP 800-140C).</summary>
public enum FipsApproval
{
    /// <summary>It must not use it.</summary>
    None,

    /// <summary>Only to process existing data: verify, decrypt and unwrap. Also for digests.</summary>
    Legacy,

    /// <summary>For all operations.</summary>
    Full,
}
