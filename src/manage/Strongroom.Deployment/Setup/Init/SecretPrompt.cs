namespace Strongroom.Deployment.Setup.Init;

/// <summary>Reads a password or passphrase from the first line of <paramref name="file"/>. Without a file, asks the user.</summary>
/// <returns>The forms in which the secret may have been stored, in UTF-8. Use the first one for a new secret. The caller clears them.</returns>
public delegate byte[][] SecretPrompt(string? file, string prompt, bool isNew);
