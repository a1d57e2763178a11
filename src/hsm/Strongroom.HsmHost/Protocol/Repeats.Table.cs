using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Sessions;

namespace Strongroom.HsmHost.Protocol;

/// <content>
/// The requests whose replies are kept. All others are executed again, which is harmless. Logout and CloseAllSessions must be executed again,
/// because the new connection may have restored the login with its ticket. GenerateUniqueKey stops when its connection breaks.
/// </content>
internal static partial class Repeats
{
    private static readonly Delegate[] Rules =
    [
        Rule<LoginRequest>((_, _) => new Keeping(ReplyKind.Login)),
        Rule<InitTokenRequest>((_, _) => new Keeping(ReplyKind.Change)),
        Rule<ResetClusterRequest>((_, _) => new Keeping(ReplyKind.Change)),
        Rule<LoginForUseRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<CreateObjectRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<CopyObjectRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<DestroyObjectRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<SetAttributesRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<GenerateKeyRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<GenerateKeyPairRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<UnwrapKeyRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<DeriveKeyRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<EncapsulateKeyRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<DecapsulateKeyRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<BeginRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<CancelRequest>((_, request) => new Keeping(ReplyKind.Change, request.Session)),
        Rule<WrapKeyRequest>((_, request) => new Keeping(ReplyKind.Output, request.Session)),
        Rule<UpdateRequest>((_, request) => new Keeping(ReplyKind.Part, request.Session)),
        Rule<FinishRequest>((_, request) => new Keeping(ReplyKind.Part, request.Session)),
        Rule<PerformRequest>((exchange, request) => KeepIfConsentNeeded(exchange, request.Session, request.Key)),
        Rule<PerformForRequest>((exchange, request) => KeepIfConsentNeeded(exchange, request.Session, request.Key)),
        Rule<DeriveSecretRequest>((exchange, request) => KeepIfConsentNeeded(exchange, request.Session, request.BaseKey)),
    ];

    /// <summary>Whether a client must fetch a lost reply with GetLostReply, instead of repeating the request.</summary>
    /// <remarks>Another HSM would not recognise the repetition.</remarks>
    public static bool IsLostReplyFetched(Function function) => function is not (Function.Update or Function.Finish) && !ProtocolRepeats.MayRepeat(function);

    /// <summary>Returns the rule that decides how a request's reply is kept. Null if replies are never kept.</summary>
    public static Func<Exchange, TRequest, Keeping?>? RuleOf<TRequest>(Function function) =>
        IsLostReplyFetched(function)
            ? Rule<TRequest>((_, _) => new Keeping(ReplyKind.Change))
            : Rules.OfType<Func<Exchange, TRequest, Keeping?>>().SingleOrDefault();

    private static Func<Exchange, TRequest, Keeping?> Rule<TRequest>(Func<Exchange, TRequest, Keeping?> rule) => rule;

    // Keeps a single-part operation's reply only if its key needs consent for each use. Other such operations change
    // nothing, so they can run again. Keeping their replies would cost a copy, and retain plaintext.
    private static Keeping? KeepIfConsentNeeded(Exchange exchange, ulong session, ulong key) =>
        exchange.Module.Crypto.NeedsConsent(exchange.Caller, new ObjectHandle(key)) ? new Keeping(ReplyKind.Output, session) : null;
}
