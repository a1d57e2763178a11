using System.Text.RegularExpressions;
using Strongroom.Audit;
using Strongroom.Audit.Records;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Tests.Audit;

/// <summary>The facts about keys, users and settings that a reader of the audit log must be able to follow. Each fact is one text.</summary>
internal sealed partial class LoggedState
{
    private readonly Dictionary<string, string> _facts = [];
    private string _heir = "";

    public IEnumerable<string> Facts => _facts.Select(fact => $"{fact.Key}: {fact.Value}").Order(StringComparer.Ordinal);

    /// <summary>Reads the facts from the cluster's records.</summary>
    public static LoggedState Of(ClusterView state)
    {
        var read = new LoggedState();
        foreach (var user in state.Users.All)
        {
            string name = $"user {(int)user.Role} {user.Name}";
            read._facts[name] = "exists";
            read.Set($"{name} locked", user.Locked);
            read.Set($"{name} approves", user.Approves);
        }

        foreach (ObjectHandle handle in state.Objects.Handles)
        {
            if (state.Objects.TryGet(handle, out HsmObject? key) && key.IsKey)
            {
                read._facts[$"key {handle.Value} owner"] = state.Users.Find(key.Owner)!.Name;
                read._facts[$"key {handle.Value} label"] = KeyLabel.Of(key.Attributes.Get(AttributeType.Label));
                read.Set($"key {handle.Value} trusted", key.Has(ObjectFlags.Trusted));
                read.Set($"key {handle.Value} use quorum {key.UseQuorum}, management quorum {key.HighestQuorum}", key.NeedsApprovals);
                foreach (var user in key.SharedWith.Select(state.Users.Find).Where(user => user is not null))
                {
                    read.Set($"key {handle.Value} shared with {user!.Name}", true);
                }
            }
        }

        foreach (ClusterSetting setting in ClusterSetting.All)
        {
            read._facts[$"setting {setting.Name}"] = setting.Show(state.Settings);
        }

        foreach (QuorumService service in (QuorumService[])[QuorumService.User, QuorumService.Quorum, QuorumService.Cluster])
        {
            read._facts[$"quorum {service}"] = $"{state.Quorum.ApprovalsFor(service)}";
        }

        return read;
    }

    /// <summary>Changes the facts as an event says. People come only from its fields.</summary>
    public void Follow(AuditEntry entry)
    {
        EventRecord e = entry.Event;
        (string user, string key) = ($"user {e.Target?.Role} {e.Target?.Name}", $"key {e.Key}");
        switch (e.Result == 0 ? e.Operation : AuditOperation.None)
        {
            case AuditOperation.CreateUser or AuditOperation.ReceiveReplica when e.Target is not null:
                _facts[user] = "exists";
                break;
            case AuditOperation.DeleteUser:
                FollowDeletion(e.Target!, user);
                break;
            case AuditOperation.LockUser or AuditOperation.UnlockUser:
                Set($"{user} locked", e.Operation == AuditOperation.LockUser);
                break;
            case AuditOperation.RegisterApprovalKey:
                Set($"{user} approves", true);
                break;
            case AuditOperation.ChangePassword when e.Detail.Contains("remove the approval key", StringComparison.Ordinal):
                Set($"{user} approves", false);
                break;
            case AuditOperation.GiveKey when e.Key is null:
                _heir = e.Target!.Name;
                break;
            case AuditOperation.GiveKey:
                _facts[$"{key} owner"] = e.Target!.Name;
                break;
            case AuditOperation.ShareKey or AuditOperation.UnshareKey:
                Set($"{key} shared with {e.Target!.Name}", e.Operation == AuditOperation.ShareKey);
                break;
            case AuditOperation.DestroyObject:
                Remove(fact => fact.StartsWith($"{key} ", StringComparison.Ordinal));
                break;
            case AuditOperation.ModifyObject when _facts.ContainsKey($"{key} owner"):
                _facts[$"{key} label"] = Label().Match(e.Detail).Value;
                Set(
                    $"{key} trusted",
                    Trust().Match(e.Detail) is { Success: true } trust ? trust.Groups[1].Value == "true" : _facts.ContainsKey($"{key} trusted")
                );
                break;
            case AuditOperation.ChangeSetting:
                Array.ForEach(e.Detail.Split(' '), change => _facts[$"setting {change.Split('=')[0]}"] = change.Split('=')[1]);
                break;
            case AuditOperation.SetQuorum:
                Array.ForEach(e.Detail.Split(", "), change => _facts[$"quorum {change.Split(' ')[0]}"] = change.Split(' ')[1]);
                break;
            case >= AuditOperation.CreateObject and <= AuditOperation.DecapsulateKey and not AuditOperation.WrapKey or AuditOperation.ReceiveReplica:
                FollowCreation(entry);
                break;
        }
    }

    [GeneratedRegex("label \"[^\"]*\"")]
    private static partial Regex Label();

    [GeneratedRegex(@"use quorum \d, management quorum \d")]
    private static partial Regex Quorums();

    [GeneratedRegex("CKA_TRUSTED=(true|false)")]
    private static partial Regex Trust();

    private void FollowCreation(AuditEntry entry)
    {
        EventRecord e = entry.Event;
        ulong?[] keys = e.Operation == AuditOperation.EncapsulateKey ? [e.SecondKey] : [e.Key, e.SecondKey];
        foreach ((ulong? key, Match label) in keys.Zip(Label().Matches(e.Detail)))
        {
            (_facts[$"key {key} owner"], _facts[$"key {key} label"]) = (entry.Subject.User, label.Value);
        }

        string rest = Label().Replace(e.Detail, "");
        Set($"key {keys[0]} {Quorums().Match(rest).Value}", Quorums().IsMatch(rest));
        Set($"key {keys[0]} trusted", Trust().IsMatch(rest));
    }

    private void FollowDeletion(TargetUser deleted, string user)
    {
        Remove(fact => fact == user || fact.StartsWith($"{user} ", StringComparison.Ordinal));
        if (deleted.Role != (int)Role.CryptoUser)
        {
            return;
        }

        Remove(fact => fact.EndsWith($" shared with {deleted.Name}", StringComparison.Ordinal));
        foreach (
            string owned in _facts
                .Where(fact => fact.Key.EndsWith(" owner", StringComparison.Ordinal) && fact.Value == deleted.Name)
                .Select(fact => fact.Key)
                .ToArray()
        )
        {
            _facts[owned] = _heir;
            _facts.Remove(owned.Replace("owner", $"shared with {_heir}", StringComparison.Ordinal));
        }
    }

    private void Remove(Func<string, bool> isGone) => Array.ForEach([.. _facts.Keys.Where(isGone)], fact => _facts.Remove(fact));

    private void Set(string fact, bool isTrue)
    {
        if (isTrue)
        {
            _facts[fact] = "yes";
        }
        else
        {
            _facts.Remove(fact);
        }
    }
}
