namespace Strongroom.HsmHost.RootsOfTrust.External;

/// <summary>Why an external key is used. The names in lower case are the verbs of <see cref="ExternalKeyProgram"/>.</summary>
internal enum ExternalUse
{
    Unwrap,

    /// <summary>Also refuses a set-up that would not work when the machine starts.</summary>
    Try,

    /// <summary>Like <see cref="Try"/>, but nobody watches. So it takes no risk of locking a token.</summary>
    Check,
}
