namespace Strongroom.Hsm.Users;

/// <summary>The second factor of a login: a signature, none, or not required.</summary>
internal readonly struct SecondFactor
{
    private readonly Kind _kind;
    private readonly ReadOnlyMemory<byte> _challenge;
    private readonly ReadOnlyMemory<byte> _signature;

    private SecondFactor(Kind kind, ReadOnlyMemory<byte> challenge, ReadOnlyMemory<byte> signature)
    {
        _kind = kind;
        _challenge = challenge;
        _signature = signature;
    }

    private enum Kind
    {
        NotShown,
        NotAsked,
        Signature,
    }

    /// <summary>No signature was given, so the password must be sufficient.</summary>
    public static SecondFactor NotShown => default;

    /// <summary>No signature is required, because the user is logged in and only gives the password again.</summary>
    public static SecondFactor NotAsked => new(Kind.NotAsked, default, default);

    /// <summary>A signature was given.</summary>
    /// <param name="challenge">The challenge, if it was generated for this user and has not expired; else empty.</param>
    public static SecondFactor Of(ReadOnlyMemory<byte> challenge, ReadOnlyMemory<byte> signature) => new(Kind.Signature, challenge, signature);

    /// <summary>Returns the refusal if this user must log in in another way; else null.</summary>
    public Cause? RefuseMethod(UserRecord user) =>
        (_kind, user.MultiFactor) switch
        {
            (Kind.NotShown, true) => Refusals.MfaNeeded,
            (Kind.Signature, false) => Refusals.MfaOff,
            _ => null,
        };

    /// <summary>False only if a signature was given and is wrong.</summary>
    public bool IsValidFor(UserRecord user) => _kind != Kind.Signature || SignerKey.Verify(user.TokenKey, _challenge.Span, _signature.Span);
}
