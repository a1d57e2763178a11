namespace Strongroom.Hsm.Sessions;

/// <summary>A login that ended without a logout. It is stored to tell the instance why nobody is logged in.</summary>
internal sealed record EndedLogin(Login Login, Cause Cause);
