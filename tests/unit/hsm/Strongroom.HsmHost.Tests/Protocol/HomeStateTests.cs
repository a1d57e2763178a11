using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

public sealed class HomeStateTests
{
    private const ulong Session = 3;
    private const ulong Sign = (ulong)Use.Sign;
    private const ulong SessionKey = FakeHsm.SessionKey;

    private readonly HomeState _state = new();

    [Theory]
    [InlineData("create")]
    [InlineData("copy")]
    [InlineData("generate")]
    [InlineData("public key")]
    [InlineData("private key")]
    [InlineData("unwrap")]
    [InlineData("derive")]
    [InlineData("encapsulate")]
    [InlineData("decapsulate")]
    public void Session_key_keeps_the_home_until_its_session_is_closed(string origin)
    {
        Create(origin, FakeCluster.TokenKey);
        Assert.True(_state.MayMove);

        Create(origin, SessionKey);
        _state.RemoveEndedState(new CloseSessionRequest(Session + 1));
        _state.RemoveEndedState(new LogoutRequest());
        Assert.Equal((true, false, false), (_state.Exists, _state.MayMove, _state.HasApprovals));

        _state.RecordSuccess(new CloseSessionRequest(Session), new CloseSessionReply());
        Assert.Equal((false, true), (_state.Exists, _state.MayMove));
    }

    [Theory]
    [InlineData(SessionKey, false)]
    [InlineData(SessionKey + 1, true)]
    public void Destroying_a_key_frees_the_home_only_when_it_was_the_last_session_key(ulong handle, bool exists)
    {
        Create("create", SessionKey);
        _state.RecordSuccess(new DestroyObjectRequest(Session, 9, handle), new DestroyObjectReply());
        Assert.Equal(exists, _state.Exists);
    }

    [Theory]
    [InlineData("finish", false)]
    [InlineData("finish that continues", true)]
    [InlineData("refused finish", false)]
    [InlineData("cancel", false)]
    [InlineData("cancel of another use", true)]
    [InlineData("close", false)]
    [InlineData("close of another session", true)]
    [InlineData("logout", false)]
    public void Operation_keeps_the_home_until_it_ends(string call, bool exists)
    {
        _state.RecordSuccess(default(BeginRequest) with { Session = Session, Use = Sign }, default(BeginReply));
        (object Request, object? Reply) next = call switch
        {
            "finish" => (new FinishRequest(Session, Sign), new FinishReply(default, Again: false)),
            "finish that continues" => (new FinishRequest(Session, Sign), new FinishReply(default, Again: true)),
            "refused finish" => (new FinishRequest(Session, Sign), null),
            "cancel" => (new CancelRequest(Session, Sign), null),
            "cancel of another use" => (new CancelRequest(Session, (ulong)Use.Encrypt), null),
            "close" => (new CloseSessionRequest(Session), null),
            "close of another session" => (new CloseSessionRequest(Session + 1), null),
            _ => (new LogoutRequest(), null),
        };

        _state.RecordSuccess(next.Request, next.Reply);

        Assert.Equal(exists, _state.Exists);
    }

    [Fact]
    public void Approval_keeps_all_calls_at_home_until_the_login_changes()
    {
        object[] approvals =
        [
            default(LoginForUseRequest),
            new LoginRequest((ulong)UserType.ContextSpecific, default),
            default(GenerateQuorumTokenRequest),
            default(GenerateOperationTokenRequest),
            default(GenerateEnrolmentTokenRequest),
            default(ApproveQuorumTokenRequest),
            default(BeginMfaLoginRequest),
            default(BeginMfaRegistrationRequest),
            default(BeginQuorumRegistrationRequest),
        ];
        object[] ends = [new LogoutRequest(), default(LoginWithMfaRequest), new CloseAllSessionsRequest()];
        foreach (var approval in approvals)
        {
            foreach (var end in ends)
            {
                _state.RecordSuccess(approval, "");
                Assert.Equal((true, true), (_state.HasApprovals, _state.Exists));
                _state.RemoveEndedState(end);
                Assert.Equal((false, false), (_state.HasApprovals, _state.Exists));
            }
        }
    }

    [Theory]
    [InlineData("user", true)]
    [InlineData("admin", false)]
    [InlineData("admin with MFA", false)]
    [InlineData("list of logs", false)]
    [InlineData("log", false)]
    public void Management_tool_stays_at_a_home_that_works(string call, bool mayMove)
    {
        object request = call switch
        {
            "user" => new LoginRequest((ulong)UserType.User, default),
            "admin" => new LoginRequest((ulong)UserType.So, default),
            "admin with MFA" => new LoginWithMfaRequest((ulong)UserType.So, default, default, default),
            "list of logs" => new ListAuditRequest(0),
            _ => new ReadAuditRequest(1, false, 0),
        };

        _state.RecordSuccess(request, "");

        Assert.Equal((mayMove, false), (_state.MayMove, _state.Exists));
    }

    [Fact]
    public void Home_moves_only_between_calls_and_without_state()
    {
        var moves = 0;
        _state.BeginCall();
        Assert.False(_state.TryMove(() => moves++));

        Create("create", SessionKey);
        _state.RecordSuccess(default(BeginRequest), default(BeginReply));
        _state.EndCall();
        Assert.False(_state.TryMove(() => moves++));

        _state.Forget();
        Assert.True(_state.TryMove(() => moves++));

        _state.PinHome();
        Assert.False(_state.TryMove(() => moves++));
        Assert.Equal(1, moves);
    }

    private void Create(string origin, ulong handle)
    {
        var pair = default(GenerateKeyPairRequest) with { Session = Session };
        (object Request, object Reply) call = origin switch
        {
            "create" => (new CreateObjectRequest(Session, 1, []), new CreateObjectReply(handle)),
            "copy" => (new CopyObjectRequest(Session, 1, 2, []), new CopyObjectReply(handle)),
            "generate" => (new GenerateKeyRequest(Session, 1, default, []), new GenerateKeyReply(handle)),
            "public key" => (pair, new GenerateKeyPairReply(handle, 2)),
            "private key" => (pair, new GenerateKeyPairReply(2, handle)),
            "unwrap" => (new UnwrapKeyRequest(Session, 1, default, 2, default, []), new UnwrapKeyReply(handle)),
            "derive" => (new DeriveKeyRequest(Session, 1, default, 2, []), new DeriveKeyReply(handle)),
            "encapsulate" => (new EncapsulateKeyRequest(Session, 1, default, 2, []), new EncapsulateKeyReply(default, handle)),
            _ => (new DecapsulateKeyRequest(Session, 1, default, 2, default, []), new DecapsulateKeyReply(handle)),
        };
        _state.RecordSuccess(call.Request, call.Reply);
    }
}
