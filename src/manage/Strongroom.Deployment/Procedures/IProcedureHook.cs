namespace Strongroom.Deployment.Procedures;

/// <summary>A receiver of progress that also wraps the steps of each procedure. Only tests implement it, to interrupt the real steps.</summary>
internal interface IProcedureHook
{
    Procedure Wrap(Procedure procedure);
}
