namespace Strongroom.Hsm.Tests.KeyTheft;

/// <summary>The person whom the search plays, and the cluster's settings.</summary>
public enum Stage
{
    /// <summary>A crypto user, under the default settings.</summary>
    User,

    /// <summary>The owner of the trusted keys, under wrap-with-trusted.</summary>
    Escrow,

    /// <summary>One admin, under wrap-with-trusted and a quorum.</summary>
    Admin,

    /// <summary>Like <see cref="Escrow"/>, but unsafe: wrap-with-trusted is off.</summary>
    EscrowWithoutSetting,

    /// <summary>Like <see cref="Escrow"/>, but unsafe: trusted-gcm-unwrap is on.</summary>
    EscrowWithGcm,
}
