namespace Strongroom.Deployment.Status;

/// <summary>One result of <c>strongroom doctor</c>.</summary>
/// <param name="Remedy">What to do about it. Null if everything is in order.</param>
/// <param name="IsFault">Whether something does not work because of it.</param>
public readonly record struct DoctorFinding(string Text, string? Remedy = null, bool IsFault = false);
