namespace Strongroom.Aws.Serving;

/// <summary>The server refuses a request whose body is incomplete, because incomplete bodies take too much memory.</summary>
public sealed class TooManyBodiesException() : Exception("The server receives too many large requests at the same time. Send this one again.");
