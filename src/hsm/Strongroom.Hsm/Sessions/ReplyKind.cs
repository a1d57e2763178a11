namespace Strongroom.Hsm.Sessions;

/// <summary>Decides for how long <see cref="KeptReplies"/> keeps a reply.</summary>
public enum ReplyKind
{
    /// <summary>The reply contains no secret. It is kept for ten minutes.</summary>
    Change,

    /// <summary>The reply can contain a secret. It is cleared by the next such reply, at the end of the login, or after 30 to 60 seconds.</summary>
    Output,

    /// <summary>Like <see cref="Output"/>. The request is not executed again even after its reply was cleared.</summary>
    Part,

    /// <summary>Like <see cref="Output"/>, but a refusal is not kept. Clients use one id for many attempts, so that a wrong password counts once.</summary>
    Login,
}
