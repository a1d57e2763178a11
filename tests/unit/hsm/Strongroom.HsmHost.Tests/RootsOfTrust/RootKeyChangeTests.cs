using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.State;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;
using Strongroom.Store.Trust;

namespace Strongroom.HsmHost.RootsOfTrust;

public sealed class RootKeyChangeTests : IDisposable
{
    private static readonly HeadPosition Head = new(3, 7);

    private readonly TestFolder _folder = new();
    private readonly RootKey _root = RootKey.Generate(TestHsm.Hsm);
    private readonly RootKey _next = RootKey.Generate(TestHsm.Hsm);
    private readonly StateDirectory _state;
    private readonly Anchor _anchor;
    private readonly byte[] _memberKey;

    public RootKeyChangeTests()
    {
        _state = StateDirectory.Create(_folder.File("h"), new HsmFile(TestHsm.Hsm, "127.1.1.1", RootOfTrustKind.File, "store.db"));
        _state.WriteSealed(_root, "item.sealed", "secret"u8);
        using var member = MemberKey.Open(_state, _root);
        _memberKey = member.ReadPoint();
        using var key = _root.Derive("anchor");
        _anchor = Anchor.CreateAt(_state.File("anchor"), key, new StoreClusterId(TestHsm.Cluster), new StoreHsmId(TestHsm.Hsm), Head, default);
    }

    // Before the decision, any subset of the drafts can exist. After it, any subset can have been renamed.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Start_finds_all_items_under_one_key_after_a_crash_at_any_write(bool isDecided)
    {
        Assert.Throws<IOException>(() => Change(() => throw new IOException(), isUnchanged: false));
        var disk = Directory.GetFiles(_state.Path).Except([_state.File("lock")]).ToDictionary(file => file, File.ReadAllBytes);
        var drafts = Directory.GetFiles(_state.Path, "*.next");
        Assert.Equal(4, drafts.Length);
        for (var subset = 0; subset < 1 << drafts.Length; subset++)
        {
            Array.ForEach(Directory.GetFiles(_state.Path, "*.sealed"), File.Delete);
            disk.ToList().ForEach(file => File.WriteAllBytes(file.Key, file.Value));
            foreach (var draft in drafts.Where((_, index) => (subset & (1 << index)) != 0))
            {
                File.Move(draft, isDecided ? draft[..^".next".Length] : _folder.File("lost"), overwrite: true);
            }

            var start = new RootKeyChange(_state, isDecided ? _next : _root);
            start.FinishIfInterrupted();
            start.DiscardDrafts();
            AssertOpens(isDecided, Head);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Running_hsm_writes_under_the_installed_key(bool isInstalled)
    {
        var failure = Record.Exception(() => Change(isInstalled ? () => { } : () => throw new IOException(), !isInstalled));
        Assert.Equal(isInstalled, failure is null);
        _state.WriteSealed(_root, "item.sealed", "secret"u8);
        _anchor.Remember(new(4, 1), default);
        AssertOpens(isInstalled, new(4, 1));
    }

    [Fact]
    public void Nothing_is_written_under_the_old_key_when_the_change_fails_after_the_decision()
    {
        Assert.Throws<IOException>(() => Change(() => throw new IOException(), isUnchanged: false));
        Assert.Throws<StateException>(() => _state.WriteSealed(_root, "item.sealed", "later"u8));
    }

    public void Dispose() => Array.ForEach<IDisposable>([_anchor, _state, _root, _next, _folder], part => part.Dispose());

    private void Change(Action install, bool isUnchanged) => new RootKeyChange(_state, _root).Run(_next, _anchor, true, install, () => isUnchanged);

    private void AssertOpens(bool isChanged, HeadPosition head)
    {
        var root = isChanged ? _next : _root;
        using var item = _state.ReadSealed(root, "item.sealed");
        using var member = MemberKey.Open(_state, root);
        using var key = root.Derive("anchor");
        using var anchor = Anchor.Open(_state.File("anchor"), key, new StoreClusterId(TestHsm.Cluster), new StoreHsmId(TestHsm.Hsm));
        Assert.True(item.Span.SequenceEqual("secret"u8));
        Assert.Equal((head, isChanged, isChanged), (anchor.Position, !_memberKey.SequenceEqual(member.ReadPoint()), MemberKey.WasReplaced(_state)));
        Assert.Empty(Directory.GetFiles(_state.Path, "*.next"));
    }
}
