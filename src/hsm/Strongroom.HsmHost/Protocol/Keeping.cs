using Strongroom.Hsm.Sessions;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Says where and for how long the reply to a request is kept.</summary>
/// <param name="Session">Null if the instance keeps the reply.</param>
internal readonly record struct Keeping(ReplyKind Kind, ulong? Session = null);
