using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.CloudHsmApi;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Files;

namespace Strongroom.ServiceHost.Control;

/// <summary>Keeps the CloudHSM API open, and answers the calls that the endpoint forwards. Without an endpoint, it only makes automatic backups.</summary>
internal sealed class ClusterApi(Layout layout, ILogger log, TimeProvider time) : IDisposable
{
    // The endpoint's first account changes when the KMS joins other servers.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OpensWithin = TimeSpan.FromMinutes(1);
    private readonly EndpointFiles _files = new(layout);

    // Released when the deployment's files may have changed.
    private readonly SemaphoreSlim _reloaded = new(0);

    // Guards the two fields below it. The loop closes a service only when no call uses it.
    private readonly Lock _lock = new();
    private (CloudHsmService Service, Owner? Owner)? _open;
    private int _runningCalls;

    // Why the last attempt has failed. Each attempt stores a new object.
    private volatile Exception? _failure;

    private sealed record Owner(string Account, string Region);

    public void Reload() => _reloaded.Release();

    public void AddTo(ControlAnswers answers)
    {
        answers.Add(ControlRequests.OpenClusterApi, (_, cancel) => WaitUntilOpenAsync(cancel));
        answers.Add(ControlRequests.CheckClusterApi, (_, cancel) => CheckAsync(cancel));
        answers.Add(ControlRequests.ReadClusterConditions, (forwarded, _) => UseAsync(api => Task.FromResult(ReadConditions(api, forwarded))));
        answers.Add(ControlRequests.CallClusterApi, (forwarded, cancel) => UseAsync(api =>
            {
                var call = forwarded.ToCheckedCall(api.Model, _files.Identities.Read(), time.GetUtcNow());
                api.AddConditions(call);
                return api.AnswerAsync(call, cancel);
            }));
    }

    /// <summary>Runs until it is stopped. Its own failures don't end it.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await ServeForOwnerAsync(ReadOwner(), stop);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error)
            {
                // Whatever keeps the API closed, the other work continues. The endpoint reports the cause.
                _failure = error;
                if (!_files.Exist)
                {
                    log.NoAutomaticBackups(error.Message, RetryAfter.TotalSeconds);
                }

                await ((Task)_reloaded.WaitAsync(RetryAfter, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    public void Dispose() => _reloaded.Dispose();

    private Owner? ReadOwner() => _files.Read() is { } endpoint ? new(_files.Identities.Read().Record.Accounts[0], endpoint.Region) : null;

    // Runs the API until its owner changes, then waits for running calls. The owner is null without an endpoint.
    private async Task ServeForOwnerAsync(Owner? owner, CancellationToken stop)
    {
        using var service = owner is null
            ? CloudHsmService.OpenUnserved(layout, time, log)
            : CloudHsmService.Open(layout, owner.Account, owner.Region, IsAccount, time, log);
        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var working = service.RunAsync(leaving.Token);
        try
        {
            SetOpenService((service, owner));
            while (!EndpointService.HasChanged(() => owner is null ? _files.Exist : ReadOwner() != owner))
            {
                await _reloaded.WaitAsync(Interval, stop);
            }
        }
        finally
        {
            SetOpenService(open: null);
            await leaving.CancelAsync();
            await working;
            var poll = new PollTimer(TimeSpan.MaxValue);
            while (Volatile.Read(ref _runningCalls) > 0)
            {
                await poll.PauseAsync(CancellationToken.None);
            }
        }
    }

    private void SetOpenService((CloudHsmService, Owner?)? open)
    {
        lock (_lock)
        {
            _open = open;
        }
    }

    private async Task<bool> WaitUntilOpenAsync(CancellationToken cancel)
    {
        var earlierFailure = _failure; // Only a failure after this point counts.
        Reload();
        bool HasFailed() => _failure != earlierFailure;
        for (var poll = new PollTimer(OpensWithin); !IsOpenFor(ReadOwner()); await poll.PauseAsync(cancel))
        {
            if (HasFailed() || poll.IsOver)
            {
                throw new RefusalException(HasFailed() ? _failure!.Message : "The CloudHSM API is still finishing its earlier work.");
            }
        }

        return true;
    }

    private bool IsOpenFor(Owner? owner)
    {
        lock (_lock)
        {
            return _open is { } open && open.Owner == owner;
        }
    }

    private async Task<T> UseAsync<T>(Func<CloudHsmService, Task<T>> use)
    {
        CloudHsmService service;
        lock (_lock)
        {
            service = _open is { Owner: not null } open
                ? open.Service
                : throw new AwsException(AwsException.Unavailable, "The CloudHSM API is starting. Try again.");
            _runningCalls++;
        }

        try
        {
            return await use(service);
        }
        finally
        {
            lock (_lock)
            {
                _runningCalls--;
            }
        }
    }

    private async Task<Trouble?> CheckAsync(CancellationToken cancel)
    {
        try
        {
            return await UseAsync(api => api.FindTroubleAsync(cancel));
        }
        catch (AwsException)
        {
            return new Trouble("the CloudHSM API does not serve", _failure?.Message);
        }
    }

    // Returns the condition keys that the API adds or replaces. The input is not validated, because the console also asks
    // about permissions that no operation of the API has.
    private Dictionary<string, string[]> ReadConditions(CloudHsmService api, ForwardedCall forwarded)
    {
        var call = forwarded.ToCall(api.Model.SigningName, _files.Identities.Read(), time.GetUtcNow());
        var before = call.Rights.Context.ToDictionary();
        api.AddConditions(call);
        return call.Rights.Context.Where(pair => !ReferenceEquals(before.GetValueOrDefault(pair.Key), pair.Value)).ToDictionary();
    }

    private bool IsAccount(string account)
    {
        try
        {
            return _files.Identities.Read().Record.Accounts.Contains(account);
        }
        catch (IdentityException)
        {
            return false; // The API asks again in its next round.
        }
    }
}
