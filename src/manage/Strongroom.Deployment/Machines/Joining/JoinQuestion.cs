namespace Strongroom.Deployment.Machines.Joining;

/// <summary>A new machine's first message. It asks for the <see cref="JoinOffer"/>, and has created nothing yet.</summary>
/// <param name="Listens">The ports on which it listens now, so that the inviting machine can try them.</param>
internal sealed record JoinQuestion(string Token, string Version, DateTimeOffset Time, string Name, string Address, int[] Listens);
