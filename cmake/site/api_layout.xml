<doxygenlayout version="1.0">
  <navindex>
    <tab type="user" url="../index.html" title="Manual"/>
    <tab type="mainpage" title="API reference"/>
    <tab type="namespacelist" title="Namespaces"/>
    <tab type="classlist" title="Classes"/>
    <tab type="filelist" title="Headers"/>
  </navindex>
  <file>
    <detaileddescription title="Overview"/>
    <memberdecl><classes/><concepts/><defines/><typedefs/><enums/><functions/><variables/></memberdecl>
    <memberdef><defines/><typedefs/><enums/><functions/><variables/></memberdef>
  </file>
</doxygenlayout>
