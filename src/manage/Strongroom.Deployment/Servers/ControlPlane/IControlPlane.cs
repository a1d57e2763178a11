namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>A way to the control plane of a machine.</summary>
public interface IControlPlane
{
    /// <exception cref="RefusalException">The request has failed, or the control plane does not answer.</exception>
    Task<TOutput> AskAsync<TInput, TOutput>(ControlRequest<TInput, TOutput> request, TInput input, CancellationToken cancel);
}
